# What the three services have in common: environment, probes, resources, and how they stop.
apiVersion: apps/v1
kind: Deployment
metadata: {name: every-service}
spec:
  strategy:
    rollingUpdate: {maxSurge: 1, maxUnavailable: 0}
  template:
    spec:
      # 5 s of preStop, 8 s in which gunicorn finishes requests, and 2 s for idle connections.
      terminationGracePeriodSeconds: 20
      containers:
        - name: main
          env:
            # Allow the public host names, localhost for probes, and the Service names for calls between the services.
            - name: HOSTS
              valueFrom: {configMapKeyRef: {name: settings, key: ALLOWED_HOSTS}}
            - {name: ALLOWED_HOSTS, value: "localhost,user-service,availability-service,$(HOSTS)"}
            # Trust the forwarding headers: all requests pass the gateway, which overwrites them.
            - {name: FORWARDED_ALLOW_IPS, value: "*"}
            - {name: HAS_GATEWAY, value: "true"}
          ports:
            - {name: http, containerPort: 8000}
          # The service checks its settings and loads the application before it listens.
          startupProbe:
            httpGet: &live
              path: /health/live
              port: http
              httpHeaders: [{name: Host, value: localhost}]
            periodSeconds: 1
            failureThreshold: 60
          # /health/live, not /health: /health fails while Redis is down, which would take all pods out of their Services
          # at once. Clients would get refused connections instead of a 503 that names the cause. Use /health for alerts.
          readinessProbe:
            httpGet: *live
            periodSeconds: 2
            timeoutSeconds: 2
            failureThreshold: 2
          # Slower than readiness: a busy pod should get no new requests, but not be killed.
          livenessProbe:
            httpGet: *live
            periodSeconds: 10
            timeoutSeconds: 3
            failureThreshold: 3
          lifecycle:
            # Keep serving until all nodes have removed the pod from the Service.
            preStop: {sleep: {seconds: 5}}
          resources:
            requests: {cpu: 100m, memory: 160Mi}
            # As in Compose. No CPU limit, so that pods can use idle CPU.
            limits: {memory: 512Mi}
