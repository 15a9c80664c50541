# The same restrictions as in Compose.
apiVersion: apps/v1
kind: Deployment
metadata: {name: every-pod}
spec:
  template:
    spec:
      automountServiceAccountToken: false
      # Service links would overwrite the settings USER_SERVICE_PORT and REDIS_PORT with URLs.
      enableServiceLinks: false
      securityContext:
        runAsNonRoot: true
        seccompProfile: {type: RuntimeDefault}
      # A failing DNS lookup must fit within the timeout of /health.
      dnsConfig:
        options:
          - {name: timeout, value: "1"}
          - {name: attempts, value: "2"}
      # Spread replicas over zones and nodes.
      topologySpreadConstraints:
        - &spread
          maxSkew: 1
          topologyKey: topology.kubernetes.io/zone
          whenUnsatisfiable: ScheduleAnyway
          labelSelector: {matchLabels: {app.kubernetes.io/part-of: w2meet}}
          matchLabelKeys: [pod-template-hash]
        - {<<: *spread, topologyKey: kubernetes.io/hostname}
      containers:
        - name: main
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
