apiVersion: resource.k8s.io/v1
kind: ResourceClaimTemplate
metadata: {name: gpu, namespace: kept}
spec:
  spec:
    devices:
      requests: [{name: gpu, exactly: {deviceClassName: gpu.simulator.mk.dev}}]
---
apiVersion: v1
kind: Pod
metadata: {name: trainer, namespace: kept}
spec:
  resourceClaims: [{name: gpu, resourceClaimTemplateName: gpu}]
  containers: [{name: train, image: trainer, resources: {claims: [{name: gpu}]}}]
