# Changes around a pod that runs.
map-deleted:
- POST configmaps: {metadata: {name: m}, data: {k: v}}
- start:
    containers:
    - {name: c, run: "say $(cat /v/k); until [ -e /j/die ]; do sleep 1; done; rm /j/die; exit 1", volumeMounts: [{name: v, mountPath: /v}]}
    volumes: [{name: v, configMap: {name: m}}]
- to Ready; DELETE configmaps/m; sleep 2; touch die; wait c:running:1

map-changed-subpath:
- POST configmaps: {metadata: {name: m}, data: {k: v}}
- start:
    containers:
    - name: c
      run: "say $(cat /v); until [ -e /j/die ]; do sleep 1; done; rm /j/die; exit 1"
      volumeMounts: [{name: v, mountPath: /v, subPath: k}]
    volumes: [{name: v, configMap: {name: m}}]
- to Ready
- PATCH configmaps/m: {data: {k: new}}
- PATCH pods/p: {metadata: {labels: {a: b}}}
- sleep 3; touch die; wait c:running:1

hostpath-removed:
- touch f
- start:
    containers:
    - {name: c, run: "say $(cat /v); until [ -e /j/die ]; do sleep 1; done; rm /j/die; exit 1", volumeMounts: [{name: v, mountPath: /v}]}
    volumes: [{name: v, hostPath: {path: "<folder>/f", type: File}}]
- to Ready; remove f; touch die; look 8

account-deleted:
- POST serviceaccounts: {metadata: {name: a}}
- start: {serviceAccountName: a, containers: [{name: c, run: "until [ -e /j/die ]; do sleep 1; done; rm /j/die; exit 1"}]}
- to Ready; DELETE serviceaccounts/a; touch die; wait c:running:1

marked-failed:
- start: {containers: [{name: c}]}
- to Ready
- PATCH pods/p/status: {status: {phase: Failed}}
- look 8

marked-not-ready:
- simulate: {}
- start: {containers: [{name: c}]}
- to Ready; sleep 2
- PATCH pods/p/status: {status: {conditions: [{type: Ready, status: "False"}]}}
- look 12

evicted-by-api:
- simulate: {stop-delay: 1h}
- start: {containers: [{name: c, run: deaf}]}
- to Ready
- POST pods/p/eviction: {apiVersion: policy/v1, kind: Eviction, metadata: {name: p}}
- wait Released

emptydir-overfull:
- start:
    containers:
    - name: c
      run: 'head -c 3000000 /dev/zero >/v/f; trap "say term; sleep 5; say alive after 5s" TERM; while :; do sleep 999 & wait; done'
      volumeMounts: [{name: v, mountPath: /v}]
      lifecycle: {preStop: {run: "true"}}
    volumes: [{name: v, emptyDir: {sizeLimit: 1Mi}}]
- to Ready; limit 100; wait Ended; look 3

resize:
- simulate: {}
- start: {containers: [{name: c, resources: {requests: {cpu: 100m, memory: 40Mi}, limits: {cpu: 100m, memory: 40Mi}}}]}
- to Ready
- PATCH pods/p/resize:
    spec: {containers: [{name: c, resources: {requests: {cpu: 200m, memory: 60Mi}, limits: {cpu: 200m, memory: 60Mi}}}]}
- look 5

resize-restarts:
- simulate: {}
- start:
    containers:
    - name: c
      resources: {requests: {cpu: 100m, memory: 40Mi}, limits: {cpu: 100m, memory: 40Mi}}
      resizePolicy: [{resourceName: memory, restartPolicy: RestartContainer}]
- to Ready
- PATCH pods/p/resize:
    spec: {containers: [{name: c, resources: {requests: {cpu: 100m, memory: 60Mi}, limits: {cpu: 100m, memory: 60Mi}}}]}
- look 7

rule-restarts:
- start:
    restartPolicy: Never
    containers:
    - name: c
      run: sleep 2; if first; then exit 42; fi; exit 1
      restartPolicy: Never
      restartPolicyRules: [{action: Restart, exitCodes: {operator: In, values: [42]}}]
- wait Ended

rule-liveness:
- start:
    restartPolicy: Never
    containers:
    - name: c
      run: 'trap "exit 42" TERM; sleep 999 & wait'
      livenessProbe: {run: test -e /j/ok}
      lifecycle: {preStop: {run: touch /j/ok}}
      restartPolicy: Never
      restartPolicyRules: [{action: Restart, exitCodes: {operator: In, values: [42]}}]
- to preStop; look 7

failed-becomes-succeeded:
- start: {containers: [{name: c}]}
- to Ready
- PATCH pods/p/status: {status: {phase: Failed}}
- delete 0; look 8

rule-restarts-all:
- simulate: {exit-code: 42, run-time: 4s}
- start:
    restartPolicy: Never
    initContainers: [{name: i, run: sleep 1}]
    containers:
    - name: c
      run: if first; then sleep 4; exit 42; fi; serve
      restartPolicy: Never
      restartPolicyRules: [{action: RestartAllContainers, exitCodes: {operator: In, values: [42]}}]
- wait Ready; to i:running:1
- simulate: {keep-running: true}
- wait Ready

pod-level-resources:
- simulate: {}
- start:
    resources: {requests: {cpu: 20m, memory: 40Mi}, limits: {cpu: 500m, memory: 80Mi}}
    containers: [{name: c}]
- wait Ready; delete; wait Released

requests-and-limits:
- simulate: {}
- start:
    initContainers: [{name: i, run: sleep 1, resources: {requests: {cpu: 50m}}}]
    containers: [{name: c, resources: {requests: {cpu: 20m, memory: 40Mi}, limits: {cpu: 500m, memory: 80Mi}}}]
- catch i:running; wait Ready; delete; wait Released

ephemeral-containers-sorted:
- simulate: {}
- start: {initContainers: [{name: i, run: sleep 1}], containers: [{name: c}]}
- to Ready
- debug: {name: z, run: serve 143}
- to z:running
- debug: {name: e, run: serve 143}
- wait e:running; delete; wait Released
