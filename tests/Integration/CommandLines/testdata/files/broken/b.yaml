apiVersion: v1
knd: ConfigMap
metadata: {name: x}
