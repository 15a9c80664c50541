# Allow egress to public addresses only, so that no host name or redirect can reach a cloud's metadata service
# (169.254.169.254) or your own network. If your pods or nodes have other addresses, exclude them in your overlay.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicyList
items:
  # For an OpenID provider, Google and Microsoft. Your overlay can add a provider in your own network.
  - apiVersion: networking.k8s.io/v1
    kind: NetworkPolicy
    metadata: {name: user-service-outside}
    spec:
      podSelector: {matchLabels: {app.kubernetes.io/name: user-service}}
      policyTypes: [Egress]
      egress:
        - to: &public
            - ipBlock:
                cidr: 0.0.0.0/0
                except:
                  - 0.0.0.0/8
                  - 10.0.0.0/8
                  - 100.64.0.0/10
                  - 127.0.0.0/8
                  - 169.254.0.0/16
                  - 172.16.0.0/12
                  - 192.0.0.0/24
                  - 192.0.2.0/24
                  - 192.168.0.0/16
                  - 198.18.0.0/15
                  - 198.51.100.0/24
                  - 203.0.113.0/24
                  - 224.0.0.0/3
            - ipBlock:
                cidr: 2000::/3
                except: ["2001::/23", "2001:db8::/32", "2002::/16", "3fff::/20"]
          ports: [{port: 443}]
  # For calendars and email, on any port. Your overlay can add an SMTP server in your own network.
  - apiVersion: networking.k8s.io/v1
    kind: NetworkPolicy
    metadata: {name: calendar-reader-outside}
    spec:
      podSelector: {matchLabels: {app.kubernetes.io/name: calendar-reader}}
      policyTypes: [Egress]
      egress:
        - to: *public
          ports: [{port: 1, endPort: 65535}]
