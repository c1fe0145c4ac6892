# A change for shop.json. With a second replica, the budget of billing no longer blocks a drain.
apiVersion: apps/v1
kind: Deployment
metadata: {name: billing, namespace: shop}
spec: {replicas: 2}
---
# Without this policy, a zone whose nodes are all dead still counts for the spread of api.
apiVersion: apps/v1
kind: Deployment
metadata: {name: api, namespace: shop}
spec:
  template:
    spec:
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: topology.kubernetes.io/zone
          whenUnsatisfiable: DoNotSchedule
          nodeTaintsPolicy: Honor
          labelSelector: {matchLabels: {app: api}}
