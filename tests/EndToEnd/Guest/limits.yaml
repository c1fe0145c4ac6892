# Uses all the CPU time that it gets, and 40 MiB of memory.
apiVersion: v1
kind: Pod
metadata: {name: busy}
spec:
  terminationGracePeriodSeconds: 1
  containers:
    - name: busy
      image: busybox:1.35
      command: [sh, -c, 'dd if=/dev/zero of=/m/file bs=1M count=40 && touch /m/full; while :; do :; done']
      resources:
        requests: {cpu: 10m, memory: 64Mi}
        limits: {cpu: 55m, memory: 100Mi}
      volumeMounts: [{name: m, mountPath: /m}]
  volumes:
    - name: m
      emptyDir: {medium: Memory}
---
apiVersion: v1
kind: Pod
metadata: {name: oom}
spec:
  restartPolicy: Never
  containers:
    - name: oom
      image: busybox:1.35
      command: [sh, -c, 'sleep 15; exec dd if=/dev/zero of=/dev/null bs=100M count=1']
      resources:
        limits: {memory: 16Mi}
