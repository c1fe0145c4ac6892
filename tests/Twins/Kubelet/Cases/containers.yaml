# Containers and init containers that start, end and restart.
plain:
- simulate: {}
- start: {containers: [{name: c}]}
- wait Ready; delete; wait Released

never-fails:
- simulate: {exit-code: 3, run-time: 2s}
- start: {restartPolicy: Never, containers: [{name: c, run: sleep 2; exit 3}]}
- wait Ended; look 3

never-one-of-two:
- start: {restartPolicy: Never, containers: [{name: c, run: sleep 2; exit 3}, {name: d}]}
- wait c:Error; delete; wait Released

onfailure-recovers:
- start: {restartPolicy: OnFailure, containers: [{name: c, run: sleep 2; if first; then exit 1; fi}]}
- wait Ended; look 3

crash-loop:
- start: {containers: [{name: c, run: echo out; sleep 2; exit 1}]}
- to c:running:1; to c:running:2; look 7; logs; logs previous=true; delete; wait Released

always-completes:
- start: {containers: [{name: c, run: sleep 2}]}
- to c:running:1; look 6; delete; wait Released

init-fails-never:
- simulate: {exit-code.i: 2}
- start: {restartPolicy: Never, initContainers: [{name: i, run: sleep 1; exit 2}, {name: k, run: sleep 1}], containers: [{name: c}]}
- wait Ended; look 3; logs container=c

init-loop-deleted:
- start: {initContainers: [{name: i, run: sleep 2; exit 2}], containers: [{name: c}]}
- to i:running:1; look 6; delete; wait Released

init-recovers:
- start:
    restartPolicy: OnFailure
    initContainers: [{name: i, run: sleep 2; if first; then exit 2; fi}, {name: k, run: sleep 1}]
    containers: [{name: c}]
- wait Ready

init-interrupted:
- simulate: {keep-running.i: true}
- start: {initContainers: [{name: i, run: serve 143}, {name: k, run: sleep 1}], containers: [{name: c}]}
- wait i:running; delete; wait Released

init-deleted:
- start: {initContainers: [{name: i}, {name: k, run: sleep 1}], containers: [{name: c}]}
- wait i:running; logs container=c; delete; wait Released

init-deaf-deleted:
- start: {restartPolicy: Never, initContainers: [{name: i, run: deaf}], containers: [{name: c}]}
- to i start; sleep 2; delete; wait Released

init-second-image-missing:
- simulate: {image-pull-error.k: true}
- start:
    initContainers: [{name: i, run: sleep 1}, {name: k, run: sleep 1, image: "none:1", imagePullPolicy: Never}]
    containers: [{name: c}]
- wait ErrImageNever; delete; wait Released

statuses-sorted-by-name:
- simulate: {}
- start: {containers: [{name: web, command: [sleep, "99"]}, {name: agent}]}
- wait Ready

task-completes:
- simulate: {termination-message: done}
- start: {restartPolicy: OnFailure, containers: [{name: c, run: sleep 1; printf done >/dev/termination-log}]}
- catch c:ContainerCreating; to Ended; look 3; delete; look 2

init-containers-in-order:
- simulate: {run-time.z: 3s, run-time.a: 3s}
- start: {initContainers: [{name: z, run: sleep 3}, {name: a, run: sleep 3}], containers: [{name: web}, {name: agent}]}
- catch z:PodInitializing; catch z:running; catch a:running; wait Ready

crash-loop-back-off:
- simulate: {crash: true, run-time: 1s}
- start: {containers: [{name: c, run: sleep 1; exit 1}]}
- to c:Error:1
- PATCH pods/p: {metadata: {labels: {sync: now}}}
- catch CrashLoopBackOff

host-network:
- simulate: {}
- start: {hostNetwork: true, containers: [{name: c}]}
- catch c:ContainerCreating; wait Ready; delete; wait Released
