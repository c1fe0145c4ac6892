# Sidecars.
sidecar-job:
- start:
    restartPolicy: Never
    initContainers:
    - {name: s, restartPolicy: Always}
    - {name: i, run: sleep 1}
    - {name: z, run: 'trap "say term; sleep 2; say end; exit 5" TERM; sleep 999 & wait', restartPolicy: Always}
    containers: [{name: c, run: sleep 3}]
- wait Ended; look 2

sidecar-deaf-job:
- start: {restartPolicy: Never, initContainers: [{name: s, run: deaf, restartPolicy: Always}], containers: [{name: c, run: sleep 2}]}
- to c start; look 6; wait Ended

sidecar-crashes:
- start: {restartPolicy: Never, initContainers: [{name: s, run: sleep 4; exit 1, restartPolicy: Always}], containers: [{name: c}]}
- to s:running:1; look 8; delete; wait Released

sidecar-startup-fails:
- start: {restartPolicy: Never, initContainers: [{name: s, restartPolicy: Always, startupProbe: {run: "false"}}], containers: [{name: c}]}
- wait s:running:1; delete; wait Released

sidecar-then-init-fails:
- simulate: {exit-code.i: 1}
- start:
    restartPolicy: Never
    initContainers: [{name: s, restartPolicy: Always}, {name: i, run: sleep 2; exit 1}]
    containers: [{name: c}]
- wait Ended; look 3

sidecar-not-ready:
- start: {initContainers: [{name: s, restartPolicy: Always, readinessProbe: {run: test -e /j/ok}}], containers: [{name: c}]}
- wait c:running; touch ok; wait Ready

sidecar-deaf-main:
- simulate: {stop-delay: 1h}
- start: {initContainers: [{name: s, restartPolicy: Always, lifecycle: {preStop: {run: "true"}}}], containers: [{name: c, run: deaf}]}
- to Ready; delete; wait Released

sidecar-dies-during-init:
- start:
    initContainers: [{name: s, run: if first; then sleep 3; exit 1; fi; serve, restartPolicy: Always}, {name: i, run: sleep 12; say end}]
    containers: [{name: c}]
- to i start; look 8; wait Ready

sidecar-dies-during-stop:
- start:
    terminationGracePeriodSeconds: 12
    initContainers: [{name: s, run: "until [ -e /j/die ]; do sleep 1; done; exit 1", restartPolicy: Always}]
    containers: [{name: c, run: deaf}]
- to Ready; delete; sleep 1; touch die; look 6; wait Released

sidecar-poststart-fails:
- start:
    restartPolicy: Never
    initContainers: [{name: s, restartPolicy: Always, lifecycle: {postStart: {run: sleep 1; exit 1}}}]
    containers: [{name: c}]
- sleep 1; look 8

sidecar-down-as-init-ends:
- start: {initContainers: [{name: s, run: sleep 2; exit 1, restartPolicy: Always}, {name: i, run: sleep 8}], containers: [{name: c}]}
- to i:Completed; look 3

sidecar-liveness:
- start:
    restartPolicy: Never
    initContainers: [{name: s, restartPolicy: Always, livenessProbe: {run: test -e /j/ok}, lifecycle: {preStop: {run: touch /j/ok}}}]
    containers: [{name: c}]
- wait s:running:1

sidecar-after-long-job:
- start:
    restartPolicy: OnFailure
    initContainers: [{name: s, restartPolicy: Always, lifecycle: {preStop: {run: sleep 2; say ends}}}]
    containers: [{name: c, run: sleep 3}]
- wait Ended

sidecar-bad-image:
- simulate: {image-pull-error.s: true}
- start:
    restartPolicy: Never
    initContainers: [{name: s, restartPolicy: Always, image: "none:1", imagePullPolicy: Never}]
    containers: [{name: c}]
- wait ErrImageNever

sidecar-after-task:
- simulate: {run-time: 3s}
- start: {restartPolicy: Never, initContainers: [{name: s, restartPolicy: Always}], containers: [{name: c, run: sleep 3}]}
- to Ended; look 3

sidecar-slow-after-task:
- simulate: {run-time: 3s, stop-delay.s: 1h}
- start: {restartPolicy: Never, initContainers: [{name: s, run: deaf, restartPolicy: Always}], containers: [{name: c, run: sleep 3}]}
- to c:Completed; look 4; to Ended; look 3

sidecar-restarts:
- simulate: {exit-code.s: 1, run-time.s: 5s}
- start:
    initContainers: [{name: s, run: if first; then sleep 5; exit 1; fi; serve, restartPolicy: Always}]
    containers: [{name: c}]
- to Ready; catch s:Error; to s:running:1
- simulate: {}
- look 2
