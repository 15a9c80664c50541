# The whole system with a Redis Cluster, or a Redis with Sentinels, that runs elsewhere.
# It has placeholders, so apply ../local instead: see common/manual/operating/kubernetes.md.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: w2meet
resources:
  - ../base
  - redis-network.yaml
labels:
  - pairs: {app.kubernetes.io/part-of: w2meet}
# How many replicas must confirm a write before it is acknowledged. See common/manual/operating/redis.md.
configMapGenerator:
  - {name: user-service, behavior: merge, literals: [REDIS_REPLICAS=1]}
# REDIS_URL includes the user and password: redis+sentinel://user:password@host:26379,host2:26379/service or
# redis+cluster://user:password@host:6379,host2:6379; for TLS, write rediss.
patches:
  - target: {kind: Deployment, name: user-service|calendar-reader}
    patch: |-
      - op: add
        path: /spec/template/spec/containers/0/env/-
        value:
          name: REDIS_URL
          valueFrom: {secretKeyRef: {name: w2meet, key: REDIS_URL}}
      - op: add
        path: /spec/template/spec/containers/0/env/-
        value:
          name: REDIS_SENTINEL_PASSWORD
          valueFrom: {secretKeyRef: {name: w2meet, key: REDIS_SENTINEL_PASSWORD, optional: true}}
