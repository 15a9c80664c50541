apiVersion: apps/v1
kind: Deployment
metadata:
  name: suggestion-service
  labels: &labels {app.kubernetes.io/name: suggestion-service}
spec:
  # No `replicas`: the autoscaler below sets them.
  selector: {matchLabels: *labels}
  template:
    metadata: {labels: *labels}
    spec:
      containers:
        - name: main
          image: suggestion-service
          envFrom:
            - configMapRef: {name: settings}
          env:
            - {name: AVAILABILITY_SERVICE_URL, value: "http://availability-service:8002"}
---
apiVersion: v1
kind: Service
metadata: {name: suggestion-service}
spec:
  selector: {app.kubernetes.io/name: suggestion-service}
  ports:
    - {name: http, port: 8003, targetPort: http, appProtocol: http}
---
# Headless: the name resolves to every pod, so that the gateway can skip those that are down.
apiVersion: v1
kind: Service
metadata: {name: suggestion-service-pods}
spec:
  clusterIP: None
  selector: {app.kubernetes.io/name: suggestion-service}
  ports:
    - {name: http, port: 8000, targetPort: http, appProtocol: http}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {name: suggestion-service}
spec:
  selector: {matchLabels: {app.kubernetes.io/name: suggestion-service}}
  maxUnavailable: 1
  unhealthyPodEvictionPolicy: AlwaysAllow
---
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata: {name: suggestion-service}
spec:
  scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: suggestion-service}
  minReplicas: 2
  maxReplicas: 10
  metrics:
    - type: Resource  # CPU runs out before memory
      resource: {name: cpu, target: {type: AverageValue, averageValue: 175m}}
