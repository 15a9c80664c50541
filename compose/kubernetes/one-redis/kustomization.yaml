# The whole system with a single Redis in the cluster.
# It has placeholders, so apply ../local instead: see common/manual/operating/kubernetes.md.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: w2meet
resources:
  - ../base
  - redis.yaml
  - redis-network.yaml
labels:
  - pairs: {app.kubernetes.io/part-of: w2meet}
    includeTemplates: true
configMapGenerator:
  - {name: redis, files: [redis.conf]}
patches:
  - target: {kind: Deployment, name: user-service|calendar-reader}
    patch: |-
      - op: add
        path: /spec/template/spec/containers/0/env/-
        value: {name: REDIS_URL, value: "redis://redis:6379/0"}
      - op: add
        path: /spec/template/spec/containers/0/env/-
        value:
          name: REDIS_PASSWORD
          valueFrom: {secretKeyRef: {name: w2meet, key: REDIS_PASSWORD}}
