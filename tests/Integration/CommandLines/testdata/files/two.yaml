apiVersion: v1
kind: ConfigMap
metadata: {name: one, labels: {id: one, app: web}}
data: {a: changed}
---
apiVersion: v1
kind: ConfigMap
metadata: {name: two, labels: {id: two}}
data: {a: changed}
