apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: standard, namespace: kept}
spec: {storageClassName: standard, accessModes: [ReadWriteOnce], resources: {requests: {storage: 2Mi}}}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: limited, namespace: kept}
spec: {storageClassName: limited, accessModes: [ReadWriteOnce], resources: {requests: {storage: 2Mi}}}
---
# Writes the name of each claim into its volume.
apiVersion: v1
kind: Pod
metadata: {name: writer, namespace: kept}
spec:
  restartPolicy: Never
  containers:
    - name: writer
      image: busybox:1.35
      command: [sh, -c, "for claim in standard limited; do printf $claim >/$claim/claim; done; sync"]
      volumeMounts: [{name: standard, mountPath: /standard}, {name: limited, mountPath: /limited}]
  volumes:
    - {name: standard, persistentVolumeClaim: {claimName: standard}}
    - {name: limited, persistentVolumeClaim: {claimName: limited}}
