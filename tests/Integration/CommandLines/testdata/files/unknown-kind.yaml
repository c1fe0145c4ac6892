apiVersion: example.com/v1
kind: Nothing
metadata: {name: x}
---
apiVersion: v1
kind: ConfigMap
metadata: {name: two, labels: {id: two}}
data: {a: changed}
