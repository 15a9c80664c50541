# An installation of W2Meet. Edit only the copy in compose/kubernetes/local: see common/manual/operating/kubernetes.md.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: w2meet

resources:
  - ../one-redis  # or ../outside-redis, with its patch below

# Replace REGISTRY. Leave each `name` as it is: it selects the image. The worker has the image of user-service.
images:
  - {name: registry.example.org/w2meet/user-service, newName: REGISTRY/user-service, newTag: "2.4"}
  - {name: registry.example.org/w2meet/availability-service, newName: REGISTRY/availability-service, newTag: "2.4"}
  - {name: registry.example.org/w2meet/suggestion-service, newName: REGISTRY/suggestion-service, newTag: "2.4"}
  - {name: registry.example.org/w2meet/gateway, newName: REGISTRY/gateway, newTag: "2.4"}
  - {name: redis, newTag: 7-alpine}

# Add your settings (common/manual/operating/settings.md), except secrets. The files ../base/*.env have the defaults.
configMapGenerator:
  - name: settings  # for all three services and the worker
    behavior: merge
    literals:
      - ADDITIONS=all
      - ALLOWED_HOSTS=meet.example.org
      - USER_SERVICE_PUBLIC_URL=https://meet.example.org
      - AVAILABILITY_SERVICE_PUBLIC_URL=https://meet.example.org
      - SUGGESTION_SERVICE_PUBLIC_URL=https://meet.example.org
  - name: user-service  # for user-service and the worker
    behavior: merge
    literals:
      - RATE_PER_MINUTE=600
  - name: gateway
    behavior: merge
    literals:
      - CLIENT_TIMEOUT=12s

patches:
  - target: {kind: Ingress}
    patch: |-
      - {op: replace, path: /spec/rules/0/host, value: meet.example.org}
      - {op: replace, path: /spec/tls/0/hosts, value: [meet.example.org]}

  # The Ingress class, unless your cluster has a default class.
  # - target: {kind: Ingress}
  #   patch: |-
  #     - {op: add, path: /spec/ingressClassName, value: traefik}

  # With outside-redis: the network and the ports of Redis and its Sentinels.
  # - target: {kind: NetworkPolicy, name: to-redis}
  #   patch: |-
  #     - {op: replace, path: /spec/egress/0/to, value: [{ipBlock: {cidr: 10.1.0.0/24}}]}
  #     - {op: replace, path: /spec/egress/0/ports, value: [{port: 6379}, {port: 26379}]}

  # An SMTP server in your own network. For an OpenID provider there, the name is user-service-outside.
  # - target: {kind: NetworkPolicy, name: calendar-reader-outside}
  #   patch: |-
  #     - {op: add, path: /spec/egress/-, value: {to: [{ipBlock: {cidr: 10.2.0.25/32}}], ports: [{port: 587}]}}

  # The memory limit of the services and the worker. Raise it with WEB_CONCURRENCY.
  # - target: {kind: Deployment, name: .*-service|calendar-reader}
  #   patch: |-
  #     - {op: replace, path: /spec/template/spec/containers/0/resources/limits/memory, value: 1Gi}

  # With one-redis: the memory for data. The pod needs more than twice as much.
  # - target: {kind: StatefulSet}
  #   patch: |-
  #     apiVersion: apps/v1
  #     kind: StatefulSet
  #     metadata: {name: redis}
  #     spec:
  #       template:
  #         spec:
  #           containers:
  #             - name: main
  #               env: [{name: REDIS_MAXMEMORY, value: 512mb}]
  #               resources: {requests: {memory: 1280Mi}, limits: {memory: 1280Mi}}
