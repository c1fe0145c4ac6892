# What the witness's pods share. Its client writes to the ConfigMap.
apiVersion: v1
kind: ConfigMap
metadata:
  name: witness
---
apiVersion: v1
kind: Service
metadata:
  name: witness
spec:
  type: NodePort
  clusterIP: 10.96.0.80
  selector: {app: witness}
  ports: [{port: 8080, nodePort: 30090}]
