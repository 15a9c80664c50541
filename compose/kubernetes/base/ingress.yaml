# Terminates TLS, and routes to the gateway port that serves all three services. Your overlay sets the host.
# "Proxies" in common/manual/operating/running.md lists the sizes of requests and responses that the controller must accept.
# To give the other two services their own hosts, route to the ports `availability` and `suggestion`.
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata: {name: w2meet}
spec:
  tls:
    - hosts: [meet.example.org]
      secretName: w2meet-tls
  rules:
    - host: meet.example.org
      http:
        paths:
          - {path: /, pathType: Prefix, backend: {service: {name: gateway, port: {name: user-service}}}}
