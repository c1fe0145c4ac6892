# Has no limit, and takes all memory.
apiVersion: v1
kind: Pod
metadata: {name: hog}
spec:
  containers:
    - name: hog
      image: busybox:1.35
      command: [sh, -c, 'for n in $(seq 200); do dd if=/dev/zero of=/m/$n bs=1M count=32; sleep 0.2; done; sleep 3600']
      volumeMounts: [{name: m, mountPath: /m}]
  volumes:
    - name: m
      emptyDir: {medium: Memory}
