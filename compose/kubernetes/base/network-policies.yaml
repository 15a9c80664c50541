# Deny all traffic that the policies below do not allow. Kubelet probes are always allowed.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {name: deny-all}
spec:
  podSelector: {}
  policyTypes: [Ingress, Egress]
---
# DNS. If your cluster uses NodeLocal DNSCache or other labels, add them in your overlay.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {name: names}
spec:
  podSelector:
    matchExpressions:
      - key: app.kubernetes.io/name
        operator: In
        values: [gateway, suggestion-service, availability-service, user-service, calendar-reader]
  policyTypes: [Egress]
  egress:
    - to:
        - namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: kube-system}}
          podSelector: {matchLabels: {k8s-app: kube-dns}}
      ports:
        - {protocol: UDP, port: 53}
        - {protocol: TCP, port: 53}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {name: gateway}
spec:
  podSelector: {matchLabels: {app.kubernetes.io/name: gateway}}
  policyTypes: [Ingress, Egress]
  ingress:
    - from:  # a controller on the host network needs an ipBlock with the nodes' addresses
        - namespaceSelector: {matchLabels: {w2meet-ingress: "true"}}
      ports: [{port: 8001, endPort: 8003}]
  egress:
    - to:
        - podSelector:
            matchExpressions:
              - key: app.kubernetes.io/name
                operator: In
                values: [user-service, availability-service, suggestion-service]
      ports: [{port: 8000}]
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {name: monitoring}
spec:
  podSelector:
    matchExpressions:
      - key: app.kubernetes.io/name
        operator: In
        values: [user-service, availability-service, suggestion-service]
  policyTypes: [Ingress]
  ingress:
    - from:
        - namespaceSelector: {matchLabels: {w2meet-monitoring: "true"}}
      ports: [{port: 8000}]
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {name: suggestion-service}
spec:
  podSelector: {matchLabels: {app.kubernetes.io/name: suggestion-service}}
  policyTypes: [Ingress, Egress]
  ingress:
    - from: [{podSelector: {matchLabels: {app.kubernetes.io/name: gateway}}}]
      ports: [{port: 8000}]
  egress:
    - to: [{podSelector: {matchLabels: {app.kubernetes.io/name: availability-service}}}]
      ports: [{port: 8000}]
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {name: availability-service}
spec:
  podSelector: {matchLabels: {app.kubernetes.io/name: availability-service}}
  policyTypes: [Ingress, Egress]
  ingress:
    - from:
        - podSelector: {matchLabels: {app.kubernetes.io/name: gateway}}
        - podSelector: {matchLabels: {app.kubernetes.io/name: suggestion-service}}
      ports: [{port: 8000}]
  egress:
    - to: [{podSelector: {matchLabels: {app.kubernetes.io/name: user-service}}}]
      ports: [{port: 8000}]
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {name: user-service}
spec:
  podSelector: {matchLabels: {app.kubernetes.io/name: user-service}}
  policyTypes: [Ingress]
  ingress:
    - from:
        - podSelector: {matchLabels: {app.kubernetes.io/name: gateway}}
        - podSelector: {matchLabels: {app.kubernetes.io/name: availability-service}}
      ports: [{port: 8000}]
