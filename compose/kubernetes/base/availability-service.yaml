apiVersion: apps/v1
kind: Deployment
metadata:
  name: availability-service
  labels: &labels {app.kubernetes.io/name: availability-service}
spec:
  # No `replicas`: the autoscaler below sets them.
  selector: {matchLabels: *labels}
  template:
    metadata: {labels: *labels}
    spec:
      containers:
        - name: main
          image: availability-service
          envFrom:
            - configMapRef: {name: settings}
          env:
            - {name: USER_SERVICE_URL, value: "http://user-service:8001"}
---
apiVersion: v1
kind: Service
metadata: {name: availability-service}
spec:
  selector: {app.kubernetes.io/name: availability-service}
  ports:
    - {name: http, port: 8002, targetPort: http, appProtocol: http}
---
# Headless: the name resolves to every pod, so that the gateway can skip those that are down.
apiVersion: v1
kind: Service
metadata: {name: availability-service-pods}
spec:
  clusterIP: None
  selector: {app.kubernetes.io/name: availability-service}
  ports:
    - {name: http, port: 8000, targetPort: http, appProtocol: http}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {name: availability-service}
spec:
  selector: {matchLabels: {app.kubernetes.io/name: availability-service}}
  maxUnavailable: 1
  unhealthyPodEvictionPolicy: AlwaysAllow
---
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata: {name: availability-service}
spec:
  scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: availability-service}
  minReplicas: 2
  maxReplicas: 10
  metrics:
    - type: Resource  # CPU runs out before memory
      resource: {name: cpu, target: {type: AverageValue, averageValue: 175m}}
