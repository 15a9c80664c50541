# Terminates TLS, and routes to the gateway port that serves all three services. Change the host (also in settings.env) and
# the Secret with its certificate. Add `ingressClassName` unless your cluster has a default class.
# The controller must accept bodies of 10 MiB, request lines of 64 kB and headers of 20 kB, and send the client's address
# in X-Forwarded-For. To give the other two services their own hosts, route to the ports `availability` and `suggestion`.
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
