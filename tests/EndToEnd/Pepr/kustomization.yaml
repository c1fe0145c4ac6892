# Pepr's manifests, adjusted to a small and busy machine. Its webhooks, roles and containers are otherwise as `pepr build` wrote them.
resources: [pepr-module-hello.yaml]
replicas:
- {name: pepr-hello, count: 1}
patches:
- target: {kind: Deployment}
  patch: |
    # The image is imported on one node.
    - op: add
      path: /spec/template/spec/nodeSelector
      value: {kubernetes.io/hostname: node-1}
    # A slow start or a slow answer is not a reason for a restart.
    - op: add
      path: /spec/template/spec/containers/0/livenessProbe/failureThreshold
      value: 60
    - op: add
      path: /spec/template/spec/containers/0/readinessProbe/timeoutSeconds
      value: 30
    # Notice sooner that the controller is ready.
    - op: replace
      path: /spec/template/spec/containers/0/readinessProbe/initialDelaySeconds
      value: 0
    - op: add
      path: /spec/template/spec/containers/0/readinessProbe/periodSeconds
      value: 2
