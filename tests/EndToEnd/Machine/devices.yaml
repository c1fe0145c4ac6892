# A pod with one device of each program of tests/DeviceDriver.
apiVersion: resource.k8s.io/v1
kind: DeviceClass
metadata: {name: card}
spec: {selectors: [{cel: {expression: 'device.driver == "card.example.com"'}}]}
---
apiVersion: resource.k8s.io/v1
kind: ResourceSlice
metadata: {name: cards}
spec: {driver: card.example.com, nodeName: node-3, pool: {name: cards, generation: 1, resourceSliceCount: 1}, devices: [{name: card-0}]}
---
apiVersion: resource.k8s.io/v1
kind: ResourceClaimTemplate
metadata: {name: card}
spec: {spec: {devices: {requests: [{name: card, exactly: {deviceClassName: card}}]}}}
---
apiVersion: v1
kind: Pod
metadata: {name: devices}
spec:
  terminationGracePeriodSeconds: 1
  resourceClaims: [{name: card, resourceClaimTemplateName: card}]
  containers:
  - {name: stick, image: "busybox:1.35", command: [sleep, "1000"], resources: {limits: {example.com/stick: 1}}}
  - {name: card, image: "busybox:1.35", command: [sleep, "1000"], resources: {claims: [{name: card}]}}
