# Objects for which `mk doctor` prints a command.
apiVersion: v1
kind: Namespace
metadata: {name: risks}
---
apiVersion: v1
kind: Namespace
metadata: {name: held, finalizers: [example.com/hold]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: {name: risks}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: cluster-admin}
subjects: [{kind: ServiceAccount, name: default, namespace: risks}]
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: web, namespace: risks}
spec:
  selector:
    matchLabels: {app: web}
  template:
    metadata:
      labels: {app: web}
    spec:
      terminationGracePeriodSeconds: 1
      containers: [{name: web, image: "mk-web:1"}]
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: data, namespace: risks}
spec:
  storageClassName: local-path
  accessModes: [ReadWriteOnce]
  resources:
    requests: {storage: 10Mi}
---
apiVersion: v1
kind: Pod
metadata: {name: held, namespace: risks, finalizers: [example.com/hold]}
spec:
  terminationGracePeriodSeconds: 1
  nodeSelector: {kubernetes.io/hostname: m2}
  containers:
    - name: web
      image: mk-web:1
      resources:
        requests: {cpu: 10m, memory: 10Mi}
      volumeMounts: [{name: data, mountPath: /data}]
  volumes: [{name: data, persistentVolumeClaim: {claimName: data}}]
