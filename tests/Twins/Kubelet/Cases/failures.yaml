# Containers that cannot start, are refused, or are killed.
oom-never:
- simulate: {oom-killed: true, run-time: 2s}
- start:
    restartPolicy: Never
    containers: [{name: c, run: sleep 2; exec dd if=/dev/zero of=/dev/null bs=200M count=1, resources: {limits: {memory: 24Mi}}}]
- wait Ended; look 2

oom-child:
- start:
    restartPolicy: OnFailure
    containers:
    - {name: c, run: sleep 2; dd if=/dev/zero of=/dev/null bs=200M count=1; say survived; sleep 1, resources: {limits: {memory: 24Mi}}}
- to survived; look 5

oom-child-of-init:
- start:
    restartPolicy: Never
    initContainers:
    - {name: i, run: sleep 2; dd if=/dev/zero of=/dev/null bs=200M count=1; say survived; sleep 1, resources: {limits: {memory: 24Mi}}}
    containers: [{name: c}]
- to survived; look 6

bad-command:
- start: {containers: [{name: c, command: [/none]}]}
- look 8; delete; wait Released

bad-command-never:
- start: {restartPolicy: Never, containers: [{name: c, command: [/none]}]}
- wait Ended; look 2; logs

bad-workdir:
- start: {restartPolicy: Never, containers: [{name: c, workingDir: /bin/sh}]}
- wait Ended

non-root:
- start: {securityContext: {runAsNonRoot: true}, restartPolicy: Never, containers: [{name: c}, {name: d, securityContext: {runAsUser: 0}}]}
- wait ConfigError; delete; wait Released

too-big:
- start: {initContainers: [{name: i, run: sleep 1}], containers: [{name: c, resources: {requests: {cpu: "99"}}}]}
- wait Ended; delete; wait Released

wrong-selector:
- start: {nodeSelector: {a: b}, containers: [{name: c}]}
- wait Ended

unsafe-sysctl:
- start: {securityContext: {sysctls: [{name: net.core.somaxconn, value: "200"}]}, containers: [{name: c}]}
- wait Ended

wrong-os:
- start: {os: {name: windows}, containers: [{name: c}]}
- wait Ended

image-changed:
- simulate: {}
- start: {containers: [{name: c, lifecycle: {preStop: {run: "true"}}}]}
- to Ready
- PATCH pods/p: {spec: {containers: [{name: c, image: "docker.io/library/busybox:1.35"}]}}
- wait c:running:1

image-changed-never:
- simulate: {keep-running: true}
- start: {restartPolicy: Never, containers: [{name: c, run: serve 143}]}
- to Ready
- PATCH pods/p: {spec: {containers: [{name: c, image: "docker.io/library/busybox:1.35"}]}}
- look 7

image-changed-to-bad:
- start: {containers: [{name: c}]}
- to Ready
- PATCH pods/p: {spec: {containers: [{name: c, image: "10.89.0.1:5001/none:1"}]}}
- wait ErrImagePull
- PATCH pods/p: {spec: {containers: [{name: c, image: "docker.io/library/busybox:1.35"}]}}
- wait c:running:1

image-changed-init:
- simulate: {keep-running.i: true}
- start: {initContainers: [{name: i}], containers: [{name: c}]}
- to i:running
- PATCH pods/p: {spec: {initContainers: [{name: i, image: "docker.io/library/busybox:1.35"}]}}
- look 6

image-changed-sidecar:
- simulate: {}
- start: {initContainers: [{name: s, restartPolicy: Always}], containers: [{name: c}]}
- to Ready
- PATCH pods/p: {spec: {initContainers: [{name: s, image: "docker.io/library/busybox:1.35"}]}}
- look 6

messages:
- start:
    restartPolicy: Never
    containers:
    - {name: a, command: [sh, "-c", "seq 2000 >/dev/termination-log"]}
    - {name: b, command: [sh, "-c", seq 200; exit 1], terminationMessagePolicy: FallbackToLogsOnError}
    - {name: d, command: [sh, "-c", echo hi], terminationMessagePolicy: FallbackToLogsOnError}
    - name: e
      command: [sh, "-c", "echo x >/tmp/m; echo y; exit 1"]
      terminationMessagePath: /tmp/m
      terminationMessagePolicy: FallbackToLogsOnError
- wait Ended

sandbox-killed:
- start:
    initContainers: [{name: i, run: sleep 1}, {name: s, restartPolicy: Always}]
    containers: [{name: c, lifecycle: {preStop: {run: "true"}}}]
- to Ready; kill-sandbox; wait c:running:1; look 2

sandbox-killed-never:
- start: {restartPolicy: Never, containers: [{name: c}]}
- to Ready; kill-sandbox; wait Ended; look 2

sandbox-killed-onfailure:
- start: {restartPolicy: OnFailure, containers: [{name: c}, {name: d, command: ["true"]}]}
- to c:running:0 d:Completed; kill-sandbox; look 9

sandbox-killed-onfailure-after-init:
- start: {restartPolicy: OnFailure, initContainers: [{name: i, run: sleep 1}], containers: [{name: c}]}
- to Ready; kill-sandbox; to i:Completed:1; look 6

sandbox-killed-in-init:
- start:
    restartPolicy: Never
    terminationGracePeriodSeconds: 2
    initContainers: [{name: i, run: if first; then deaf; fi}]
    containers: [{name: c}]
- to i:running; kill-sandbox; look 12

debug-container:
- start: {restartPolicy: Never, containers: [{name: c, run: sleep 8}]}
- to Ready
- debug: {name: e}
- wait e:running; wait Ended; look 2

image-bad-then-deleted:
- start: {containers: [{name: c}]}
- to Ready
- PATCH pods/p: {spec: {containers: [{name: c, image: "10.89.0.1:5001/none:1"}]}}
- to ErrImagePull; delete; wait Released

message-long-line:
- start:
    restartPolicy: Never
    containers:
    - name: c
      command: [sh, "-c", 'head -c 17000 /dev/zero | tr "\0" x; echo END; printf "no newline"; exit 1']
      terminationMessagePolicy: FallbackToLogsOnError
- wait Ended

message-after-oom:
- start:
    restartPolicy: Never
    containers:
    - name: c
      run: echo last words;sleep 2; exec dd if=/dev/zero of=/dev/null bs=200M count=1
      resources: {limits: {memory: 24Mi}}
      terminationMessagePolicy: FallbackToLogsOnError
- wait Ended

bad-image-shown-as-crash:
- start: {containers: [{name: c}]}
- to Ready
- PATCH pods/p: {spec: {containers: [{name: c, image: "10.89.0.1:5001/none:1"}]}}
- to ErrImagePull; to ImagePullBackOff; look 3
