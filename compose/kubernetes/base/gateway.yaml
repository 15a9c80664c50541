# All requests pass the gateway. It blocks slow clients, forged headers, large bodies and requests for /metrics.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: gateway
  labels: &labels {app.kubernetes.io/name: gateway}
spec:
  replicas: 2
  selector: {matchLabels: *labels}
  strategy:
    rollingUpdate: {maxSurge: 1, maxUnavailable: 0}
  template:
    metadata: {labels: *labels}
    spec:
      # The image names its user, but the cluster needs the number to see that it is not root.
      securityContext: {runAsUser: 10001, runAsGroup: 10001}
      # 15 s of preStop, and 8 s in which HAProxy finishes the requests that it has accepted.
      terminationGracePeriodSeconds: 25
      containers:
        - name: main
          image: gateway
          envFrom:
            - configMapRef: {name: gateway}
          env:
            - name: ALLOWED_ORIGINS
              valueFrom: {configMapKeyRef: {name: settings, key: ALLOWED_ORIGINS}}
            # HAProxy resolves only fully qualified names.
            - name: NAMESPACE
              valueFrom: {fieldRef: {fieldPath: metadata.namespace}}
            - {name: USER_SERVICE, value: "user-service-pods.$(NAMESPACE).svc.cluster.local:8000"}
            - {name: AVAILABILITY_SERVICE, value: "availability-service-pods.$(NAMESPACE).svc.cluster.local:8000"}
            - {name: SUGGESTION_SERVICE, value: "suggestion-service-pods.$(NAMESPACE).svc.cluster.local:8000"}
          ports:
            - {name: health, containerPort: 8000}
            - {name: user-service, containerPort: 8001}
            - {name: availability, containerPort: 8002}
            - {name: suggestion, containerPort: 8003}
          # Ready even if the services are down: it then returns 503. The initial delay allows for network policies,
          # which may reach a new pod late.
          readinessProbe:
            initialDelaySeconds: 5
            httpGet: {path: /health/live, port: health}
            periodSeconds: 2
            failureThreshold: 2
          livenessProbe:
            httpGet: {path: /health/live, port: health}
            timeoutSeconds: 3
          lifecycle:
            # Keep serving until the Ingress controller has removed the pod, which may take some seconds.
            preStop: {sleep: {seconds: 15}}
          resources:
            requests: {cpu: 100m, memory: 64Mi}
            # For 2,048 stalled clients with three buffers of 128 kB each.
            limits: {memory: 1Gi}
---
apiVersion: v1
kind: Service
metadata: {name: gateway}
spec:
  selector: {app.kubernetes.io/name: gateway}
  ports:
    - {name: user-service, port: 8001, targetPort: user-service, appProtocol: http}
    - {name: availability, port: 8002, targetPort: availability, appProtocol: http}
    - {name: suggestion, port: 8003, targetPort: suggestion, appProtocol: http}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {name: gateway}
spec:
  selector: {matchLabels: {app.kubernetes.io/name: gateway}}
  maxUnavailable: 1
  unhealthyPodEvictionPolicy: AlwaysAllow
