# A pod on each machine, with a volume of each common kind. Each serves its ConfigMap on port 8080.
apiVersion: v1
kind: ConfigMap
metadata:
  name: keeper
data:
  fixed: unchanged
  version: first
---
apiVersion: v1
kind: Secret
metadata:
  name: keeper
stringData:
  password: unchanged
---
apiVersion: v1
kind: Service
metadata:
  name: keeper
spec:
  clusterIP: None
  selector: {app: keeper}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: keeper
spec:
  serviceName: keeper
  replicas: 3
  podManagementPolicy: Parallel
  selector:
    matchLabels: {app: keeper}
  template:
    metadata:
      labels: {app: keeper}
    spec:
      terminationGracePeriodSeconds: 1
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels: {app: keeper}
      containers:
        - name: keeper
          image: busybox:1.35
          command: [httpd, -f, -p, "8080", -h, /settings]
          volumeMounts:
            - {name: claim, mountPath: /claim}
            - {name: claim, mountPath: /part, subPath: part}
            - {name: scratch, mountPath: /scratch}
            - {name: memory, mountPath: /memory}
            - {name: settings, mountPath: /settings}
            - {name: secret, mountPath: /secret}
      volumes:
        - {name: scratch, emptyDir: {}}
        - {name: memory, emptyDir: {medium: Memory}}
        - {name: settings, configMap: {name: keeper}}
        - {name: secret, secret: {secretName: keeper}}
  volumeClaimTemplates:
    - metadata:
        name: claim
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: {storage: 100Mi}
