apiVersion: v1
kind: ConfigMap
metadata: {name: fresh, labels: {app: web}}
data: {a: changed}
