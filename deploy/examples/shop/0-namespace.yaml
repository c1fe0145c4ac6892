# The shop's namespace, and how much it may use.
apiVersion: v1
kind: Namespace
metadata:
  name: shop
  labels: {pod-security.kubernetes.io/enforce: restricted}
---
apiVersion: v1
kind: ResourceQuota
metadata: {name: shop, namespace: shop}
spec:
  hard: {pods: "40", requests.cpu: "1", limits.memory: 2Gi, requests.storage: 1Gi, services.loadbalancers: "1"}
---
apiVersion: v1
kind: LimitRange
metadata: {name: defaults, namespace: shop}
spec:
  limits:
  - type: Container
    defaultRequest: {cpu: 10m, memory: 8Mi}
    default: {memory: 32Mi}
