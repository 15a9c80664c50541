# One Redis. While it moves to another node, requests get a 503, and no acknowledged write is lost. A disruption budget for
# a single pod would prevent its node from being drained.
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: redis
  labels: &labels {app.kubernetes.io/name: redis}
spec:
  serviceName: redis
  replicas: 1
  selector: {matchLabels: *labels}
  # Keep the data when the StatefulSet is deleted.
  persistentVolumeClaimRetentionPolicy: {whenDeleted: Retain, whenScaled: Retain}
  template:
    metadata: {labels: *labels}
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false
      # The user `redis` of the image, which has to own the volume.
      securityContext:
        runAsNonRoot: true
        runAsUser: 999
        runAsGroup: 1000
        fsGroup: 1000
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: {type: RuntimeDefault}
      # Every write is already on disk, so this only lets connections close.
      terminationGracePeriodSeconds: 30
      containers:
        - name: main
          image: redis:7-alpine
          args:
            # A crash during a rewrite leaves a copy of the data, from which no user would ever be erased. An init
            # container would not run when only this container restarts.
            - sh
            - -c
            - rm -f temp-rewriteaof-*.aof; exec "$$0" "$$@"
            - redis-server
            - /etc/redis/redis.conf
            - --maxmemory
            - $(REDIS_MAXMEMORY)
            - --requirepass
            - $(REDIS_PASSWORD)
          workingDir: /data
          env:
            - name: REDIS_PASSWORD
              valueFrom: {secretKeyRef: {name: w2meet, key: REDIS_PASSWORD}}
            - {name: REDISCLI_AUTH, value: $(REDIS_PASSWORD)}
            - {name: REDIS_MAXMEMORY, value: 256mb}
          ports:
            - {name: redis, containerPort: 6379}
          # redis-cli also succeeds if the reply is LOADING: Redis is then alive, but not ready.
          startupProbe:
            exec: {command: &answers [redis-cli, ping]}
            periodSeconds: 1
            failureThreshold: 60
          readinessProbe:
            exec: {command: [sh, -c, redis-cli ping | grep -q PONG]}
            periodSeconds: 2
            timeoutSeconds: 3
            failureThreshold: 3
          # A slow disk delays replies, which should not cause a restart.
          livenessProbe:
            exec: {command: *answers}
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          resources:
            # More than twice REDIS_MAXMEMORY: Redis needs it while it rewrites its file.
            requests: {cpu: 250m, memory: 640Mi}
            limits: {memory: 640Mi}
          volumeMounts:
            - {name: data, mountPath: /data}
            - {name: configuration, mountPath: /etc/redis, readOnly: true}
      volumes:
        - name: configuration
          configMap: {name: redis}
  volumeClaimTemplates:
    - metadata: {name: data}
      spec:
        accessModes: [ReadWriteOnce]
        # Space for the append-only file, and for its copy during a rewrite.
        resources: {requests: {storage: 2Gi}}
---
apiVersion: v1
kind: Service
metadata: {name: redis}
spec:
  selector: {app.kubernetes.io/name: redis}
  ports:
    - {name: redis, port: 6379, targetPort: redis}
