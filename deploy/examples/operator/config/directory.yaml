# Applications look up their database here. The operator keeps one entry for each.
apiVersion: v1
kind: ConfigMap
metadata:
  name: databases
  namespace: default
