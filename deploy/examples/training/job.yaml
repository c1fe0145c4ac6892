apiVersion: resource.k8s.io/v1
kind: ResourceClaimTemplate
metadata:
  name: four-linked-gpus
spec:
  spec:
    devices:
      requests:
        - name: gpus
          exactly:
            deviceClassName: gpu.simulator.mk.dev
            count: 4
            selectors:
              - cel:
                  expression: device.capacity["gpu.simulator.mk.dev"].memory.compareTo(quantity("40Gi")) >= 0
      constraints:
        # All four GPUs must be in the same group of links.
        - matchAttribute: gpu.simulator.mk.dev/linkGroup
---
apiVersion: batch/v1
kind: Job
metadata:
  name: training
spec:
  template:
    metadata:
      annotations:
        simulator.mk.dev/run-time: 10m
    spec:
      restartPolicy: Never
      resourceClaims:
        - name: gpus
          resourceClaimTemplateName: four-linked-gpus
      containers:
        - name: trainer
          image: trainer:1
          resources:
            claims:
              - name: gpus
