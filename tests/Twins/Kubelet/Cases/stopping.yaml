# Hooks, deletion and deadlines.
poststart-fails:
- start: {containers: [{name: c, lifecycle: {postStart: {run: sleep 1; echo no; exit 1}, preStop: {run: "true"}}}]}
- to c term; look 8

poststart-fails-never:
- start: {restartPolicy: Never, containers: [{name: c, lifecycle: {postStart: {run: sleep 1; exit 1}}}]}
- wait Ended; look 2

poststart-fails-onfailure:
- start: {restartPolicy: OnFailure, containers: [{name: c, lifecycle: {postStart: {run: sleep 1; exit 1}}}]}
- to c term; look 7

poststart-slow:
- start: {containers: [{name: c, lifecycle: {postStart: {run: sleep 8; say ends}}}, {name: d}]}
- to postStart; look 4; wait Ready

poststart-hangs-deleted:
- start: {containers: [{name: c, lifecycle: {postStart: {run: sleep 25}}}, {name: d}]}
- to postStart; sleep 2; delete; wait Released

prestop-fails:
- start: {containers: [{name: c, lifecycle: {preStop: {run: exit 1}}}]}
- to Ready; delete; wait Released

prestop-hangs:
- start: {containers: [{name: c, run: deaf, lifecycle: {preStop: {run: sleep 99}}}]}
- to Ready; delete; to c term; wait Released

prestop-sleep:
- start: {containers: [{name: c, lifecycle: {preStop: {sleep: {seconds: 6}}}}]}
- to Ready; delete; to c term; wait Released

prestop-http-refused:
- start: {containers: [{name: c, lifecycle: {preStop: {httpGet: {port: 81}}}}]}
- to Ready; delete; wait Released

grace-shortened:
- start: {containers: [{name: c, run: deaf, lifecycle: {preStop: {run: "true"}}}]}
- to Ready; delete 30; to c term; sleep 2; delete 4; wait Released

grace-shortened-in-hook:
- start: {containers: [{name: c, lifecycle: {preStop: {run: sleep 20}}}]}
- to Ready; delete 30; to preStop; sleep 2; delete 4; wait Released

grace-longer:
- simulate: {stop-delay: 1h}
- start: {terminationGracePeriodSeconds: 2, containers: [{name: c, run: deaf}]}
- to Ready; delete 12; wait Released

grace-zero-in-spec:
- simulate: {stop-delay: 1h}
- start: {terminationGracePeriodSeconds: 0, containers: [{name: c, run: deaf, lifecycle: {preStop: {run: "true"}}}]}
- to Ready; delete; wait Released

force:
- start:
    terminationGracePeriodSeconds: 30
    containers:
    - name: c
      run: 'trap "say term; sleep 5; say alive after 5s" TERM; while :; do sleep 999 & wait; done'
      lifecycle: {preStop: {run: "true"}}
- to Ready
- PATCH pods/p: {metadata: {finalizers: null}}
- delete 0; sleep 10

force-with-finalizer:
- simulate: {stop-delay: 1h}
- start:
    terminationGracePeriodSeconds: 20
    containers:
    - name: c
      run: 'trap "say term; sleep 5; say alive after 5s" TERM; while :; do sleep 999 & wait; done'
      lifecycle: {preStop: {run: "true"}}
- to Ready; delete 0; wait Released

pull-deleted:
- start: {containers: [{name: c, image: "10.89.0.1:5000/slow:1"}]}
- look 4; delete; wait Released

pull-refused:
- simulate: {image-pull-error: true}
- start: {containers: [{name: c, image: "10.89.0.1:5001/none:1"}]}
- catch ErrImagePull; catch ImagePullBackOff; logs; delete; wait Released

pull-invalid-name:
- start: {restartPolicy: Never, containers: [{name: c, image: "Bad:Name:1"}, {name: d}]}
- wait InvalidImageName; delete; wait Released

deadline:
- simulate: {}
- start: {activeDeadlineSeconds: 6, containers: [{name: c, lifecycle: {preStop: {run: "true"}}}]}
- limit 90; wait Ended; look 3

deadline-in-init:
- simulate: {keep-running.i: true, stop-delay.i: 1h}
- start: {activeDeadlineSeconds: 5, initContainers: [{name: i, run: deaf}], containers: [{name: c}]}
- limit 90; wait Ended; look 3

ready-after-deadline:
- simulate: {stop-delay: 1h}
- start: {containers: [{name: c, run: deaf}]}
- to Ready; sleep 2
- PATCH pods/p: {spec: {activeDeadlineSeconds: 1}}
- look 5; wait Ended; look 2

deadline-no-volume:
- start:
    activeDeadlineSeconds: 4
    containers: [{name: c, volumeMounts: [{name: v, mountPath: /v}]}]
    volumes: [{name: v, secret: {secretName: none}}]
- wait Ended

deleted-while-killed:
- start:
    terminationGracePeriodSeconds: 14
    containers: [{name: c, run: deaf, livenessProbe: {run: "false"}, lifecycle: {preStop: {run: "true"}}}]
- to c term; sleep 2; delete; wait Released

deleted-before-started:
- start: {containers: [{name: c, run: deaf, startupProbe: {run: "false", failureThreshold: 99}}]}
- to c:running; sleep 4; delete; look 5; wait Released

stopped-mid-init-exits-0:
- start: {restartPolicy: Never, initContainers: [{name: i}], containers: [{name: c}]}
- to i:running; delete; wait Released

never-started-deleted:
- simulate: {}
- start:
    restartPolicy: Never
    initContainers: [{name: i, run: sleep 1}]
    containers: [{name: c, env: [{name: A, valueFrom: {secretKeyRef: {name: none, key: k}}}]}]
- to ConfigError; delete; wait Released

service-at-deadline:
- POST services: {metadata: {name: web}, spec: {selector: {app: web}, ports: [{port: 80}]}}
- start:
    metadata: {labels: {app: web}}
    terminationGracePeriodSeconds: 20
    containers: [{name: c, lifecycle: {preStop: {sleep: {seconds: 12}}}}]
- to Ready; sleep 2
- PATCH pods/p: {spec: {activeDeadlineSeconds: 1}}
- sleep 7
- note /apis/discovery.k8s.io/v1/namespaces/<namespace>/endpointslices items.endpoints.conditions
- to Ended

service-at-deletion:
- POST services: {metadata: {name: web}, spec: {selector: {app: web}, ports: [{port: 80}]}}
- start:
    metadata: {labels: {app: web}}
    terminationGracePeriodSeconds: 20
    containers: [{name: c, lifecycle: {preStop: {sleep: {seconds: 12}}}}]
- to Ready; sleep 2; delete; sleep 7
- note /apis/discovery.k8s.io/v1/namespaces/<namespace>/endpointslices items.endpoints.conditions
- to Ended

hook-http:
- start:
    containers:
    - name: c
      lifecycle:
        postStart: {httpGet: {host: 10.89.0.1, port: 5004, path: "/answer?status=500"}}
        preStop: {httpGet: {scheme: HTTPS, host: 10.89.0.1, port: 5004, path: /answer}}
- wait Ready; delete; wait Released

waiting-container-never-ends:
- POST /apis/batch/v1/namespaces/<namespace>/jobs:
    metadata: {name: j}
    spec:
      backoffLimit: 0
      podFailurePolicy: {rules: [{action: Ignore, onExitCodes: {operator: In, values: [137]}}]}
      template: {spec: {nodeName: <node>, restartPolicy: Never, containers: [{name: c, image: "10.89.0.1:5001/none:1"}]}}
- to ErrImagePull; DELETE pods; to Gone; sleep 3
- note /apis/batch/v1/namespaces/<namespace>/jobs items.status.conditions.type
- DELETE /apis/batch/v1/namespaces/<namespace>/jobs/j: {propagationPolicy: Background}

task-deleted:
- simulate: {keep-running: true}
- start: {restartPolicy: Never, initContainers: [{name: s, restartPolicy: Always}], containers: [{name: c, run: serve 143}]}
- to Ready; sleep 1; delete; wait Released

task-past-deadline:
- simulate: {keep-running: true}
- start: {restartPolicy: OnFailure, containers: [{name: c, run: serve 143}]}
- to Ready; sleep 1
- PATCH pods/p: {spec: {activeDeadlineSeconds: 1}}
- to Ended; look 3; delete; look 2

waiting-past-deadline:
- simulate: {}
- start: {activeDeadlineSeconds: 5, containers: [{name: c, envFrom: [{secretRef: {name: none}}]}]}
- to Ended; look 3

crash-loop-deleted:
- simulate: {crash: true, run-time: 2s}
- start: {containers: [{name: c, run: sleep 2; exit 1}]}
- catch c:running:1; to c:running:2; to c:Error:2; delete; wait Released
