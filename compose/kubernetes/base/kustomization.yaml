# Everything except Redis. one-redis and outside-redis include this base, and your overlay includes one of them.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: w2meet
resources:
  - namespace.yaml
  - user-service.yaml
  - calendar-reader.yaml
  - availability-service.yaml
  - suggestion-service.yaml
  - gateway.yaml
  - ingress.yaml
  - network-policies.yaml
  - public-networks.yaml
labels:
  - pairs: {app.kubernetes.io/part-of: w2meet}
    includeTemplates: true
patches:
  - path: patches/every-pod.yaml
    target: {kind: Deployment}
  - path: patches/every-service.yaml
    target: {kind: Deployment, name: (user|availability|suggestion)-service}
# Their names contain a hash of their content, so a change restarts the pods that use them.
configMapGenerator:
  - {name: settings, envs: [settings.env]}
  - {name: user-service, envs: [user-service.env]}
  - {name: gateway, envs: [gateway.env]}
# Placeholders, which your overlay replaces.
images:
  - {name: user-service, newName: registry.example.org/w2meet/user-service}
  - {name: availability-service, newName: registry.example.org/w2meet/availability-service}
  - {name: suggestion-service, newName: registry.example.org/w2meet/suggestion-service}
  - {name: gateway, newName: registry.example.org/w2meet/gateway}
