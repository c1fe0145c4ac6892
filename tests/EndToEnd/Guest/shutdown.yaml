# Pods that write to /srv/shutdown/log on the machine how they are stopped.
apiVersion: v1
kind: Pod
metadata: {name: parent, labels: {test: shutdown}}
spec:
  containers:
    - name: parent
      image: busybox:1.35
      command:
        - sh
        - -c
        - |
          sh -c 'while [ ! -e /tmp/stop ]; do sleep 2; done' & worker=$!
          finish() { sleep 2; touch /tmp/stop; wait $worker; echo "worker ended with $?" >>/data/log; exit 0; }
          trap finish TERM
          while :; do sleep 3600 & wait $!; done
      volumeMounts: [{name: data, mountPath: /data}]
  volumes:
    - {name: data, hostPath: {path: /srv/shutdown, type: DirectoryOrCreate}}
---
# Needs longer than the default grace period of a machine. Its image has the stop signal SIGINT.
apiVersion: v1
kind: Pod
metadata: {name: slow, labels: {test: shutdown}}
spec:
  terminationGracePeriodSeconds: 120
  containers:
    - name: slow
      image: interruptible:1
      imagePullPolicy: Never
      command:
        - /bin/busybox
        - sh
        - -c
        - |
          trap 'echo "slow got INT" >>/data/log; /bin/busybox sleep 45; echo "slow ended" >>/data/log; exit 0' INT
          trap 'echo "slow got TERM" >>/data/log' TERM
          while :; do /bin/busybox sleep 3600 & wait $!; done
      lifecycle:
        preStop: {exec: {command: [/bin/busybox, sh, -c, 'echo "slow preStop" >>/data/log']}}
      volumeMounts: [{name: data, mountPath: /data}]
  volumes:
    - {name: data, hostPath: {path: /srv/shutdown, type: DirectoryOrCreate}}
---
apiVersion: v1
kind: Pod
metadata: {name: critical, labels: {test: shutdown}}
spec:
  priorityClassName: system-node-critical
  containers:
    - name: critical
      image: busybox:1.35
      command: [sh, -c, 'trap "echo critical got TERM >>/data/log; exit 0" TERM; sleep 3600 & wait']
      volumeMounts: [{name: data, mountPath: /data}]
  volumes:
    - {name: data, hostPath: {path: /srv/shutdown, type: DirectoryOrCreate}}
---
apiVersion: batch/v1
kind: Job
metadata: {name: resumes}
spec:
  template:
    metadata: {labels: {test: shutdown}}
    spec:
      restartPolicy: OnFailure
      containers:
        - {name: work, image: "busybox:1.35", command: [sh, -c, 'trap "exit 0" TERM; sleep 3600 & wait']}
---
apiVersion: batch/v1
kind: Job
metadata: {name: retries}
spec:
  template:
    metadata: {labels: {test: shutdown}}
    spec:
      restartPolicy: Never
      containers:
        - {name: work, image: "busybox:1.35", command: [sh, -c, 'trap "exit 0" TERM; sleep 3600 & wait']}
