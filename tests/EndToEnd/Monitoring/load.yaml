# A known amount of work: one second of CPU time, 32 MiB of memory, and a file of 8 MiB that the test downloads once.
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: known-load}
spec:
  accessModes: [ReadWriteOnce]
  resources: {requests: {storage: 64Mi}}
---
apiVersion: v1
kind: Service
metadata: {name: known-load}
spec:
  selector: {app: known-load}
  ports: [{port: 8080}]
---
apiVersion: v1
kind: Pod
metadata:
  name: known-load
  labels: {app: known-load}
spec:
  terminationGracePeriodSeconds: 0
  volumes:
    - name: data
      persistentVolumeClaim: {claimName: known-load}
  containers:
    - name: cpu
      image: busybox:1.35
      resources: {limits: {cpu: 500m}}
      command:
        - sh
        - -c
        - |
          # Fields 14 and 15 are the CPU time of this shell, in hundredths of a second.
          while read -r stat </proc/self/stat; set -- $stat; [ $((${14} + ${15})) -lt 100 ]; do :; done
          echo done
          exec sleep 3600
    - name: memory
      image: busybox:1.35
      # Nothing reads the pipe, so dd keeps its buffer.
      command: [sh, -c, "dd if=/dev/zero bs=32M count=1 | sleep 3600"]
    - name: files
      image: busybox:1.35
      command: [sh, -c, "dd if=/dev/urandom of=/data/file bs=1M count=8 conv=fsync && exec httpd -f -p 8080 -h /data"]
      volumeMounts: [{name: data, mountPath: /data}]
      readinessProbe: {tcpSocket: {port: 8080}, periodSeconds: 1}
