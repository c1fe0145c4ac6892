# A restart of the kubelet.
restart-ready:
- start:
    initContainers: [{name: i, run: sleep 1}, {name: s, restartPolicy: Always}]
    containers: [{name: c, readinessProbe: {run: "true", initialDelaySeconds: 3}, startupProbe: {run: "true"}}]
- to Ready; restart-kubelet; sleep 1; look 12

restart-in-init:
- start: {restartPolicy: Never, initContainers: [{name: i, run: "until [ -e /j/go ]; do sleep 1; done"}], containers: [{name: c}]}
- to i:running; restart-kubelet; sleep 1; touch go; wait Ready

restart-finished:
- start: {restartPolicy: Never, containers: [{name: c, run: exit 3}]}
- to Ended; restart-kubelet; sleep 1; look 10; logs

restart-stopping:
- start: {containers: [{name: c, run: deaf, lifecycle: {preStop: {run: "true"}}}]}
- to Ready; delete 25; to c term; sleep 8; restart-kubelet; sleep 1; wait Released

restart-map-deleted:
- POST configmaps: {metadata: {name: m}, data: {k: v}}
- start:
    containers:
    - {name: c, run: "say $(cat /v/k); until [ -e /j/die ]; do sleep 1; done; rm /j/die; exit 1", volumeMounts: [{name: v, mountPath: /v}]}
    volumes: [{name: v, configMap: {name: m}}]
- to Ready; DELETE configmaps/m; restart-kubelet; sleep 1; sleep 4; touch die; look 10

restart-in-poststart:
- start: {containers: [{name: c, lifecycle: {postStart: {run: sleep 40; say ends}}}]}
- to postStart; restart-kubelet; sleep 1; look 10
