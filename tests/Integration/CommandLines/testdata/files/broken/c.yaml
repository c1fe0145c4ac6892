apiVersion: v1
kind: ConfigMap
metadata: {name: two, labels: {id: two}}
data: {a: changed}
