# How the listed differences show between our kubelet and the original. AcceptedDifference.cs describes the members.
- {name: container-user, field: 'look\d+\.\w+\[\w+\]\.user', original: absent}

- name: resources-from-cgroup
  field: 'look\d+\.resources'
  except: 'limits: \{memory: 9007199254740988Ki\}(, )?|(, )?memory: 9007199254740988Ki'
- {name: resources-from-cgroup, case: pod-level-resources, field: 'look2\.resources', except: 'requests: \{cpu: \d+m'}
- {name: resources-from-cgroup, case: requests-and-limits, field: 'look3\.resources', except: 'limits: \{.*?\}|cpu: \d+m'}
- {name: resources-from-cgroup, case: oom-never|message-after-oom, field: 'look\d\.resources', except: 'limits: \{.*?\}, '}
- {name: resources-from-cgroup, case: process-limited, field: 'look1\.resources', except: 'limits: \{.*?\}, |cpu: \d+m, '}
- {name: resources-from-cgroup, case: 'resize.*', field: 'look1\.resources', except: 'memory: \d+Mi\}\}$'}
- {name: resources-from-cgroup, case: 'resize.*', field: 'event Normal ResizeCompleted .*"40Mi".*', ours: absent}

- name: volumes-in-memory
  case: 'files.*'
  field: 'journal: (/v/([dmops]|file|nokey)|/var/run/secrets/kubernetes.io/serviceaccount) \w+ ro,.*'

# The original has not shown a back-off, the cause of a wait or an address yet.
- name: current-statuses
  field: 'look\d+\.\w+\[\w+\]\.state'
  ours: '\{waiting: .*reason: CrashLoopBackOff\}\}'
  original: '\{terminated: .*|.*reason: RunContainerError\}\}'
  case: crash-loop|always-completes|init-loop-deleted|sidecar-crashes|bad-command|(sidecar-)?poststart-fails.*|sidecar-down-as-init-ends
- {name: current-statuses, field: 'look\d+\.\w+\[\w+\]\.state', ours: '.*reason: ImagePullBackOff\}\}', original: '.*ErrImagePull\}\}'}
- {name: current-statuses, case: env-appears, field: 'look2.*\.state', ours: '.*couldn.t find key.*', original: '.*"m" not found.*'}
- {name: current-statuses, case: poststart-slow|pull-deleted, field: 'look1\.podIPs?', original: absent}
- {name: current-statuses, field: 'shorter wait\d (ImagePullBackOff|CrashLoopBackOff|ErrImageNever|ConfigError)'}
# The original notices a change in its next round.
- {name: current-statuses, case: (env|volume)-appears|static-pod.*, field: 'shorter wait\d (Ready|Ended|d start|c term|Gone)'}
- {name: current-statuses, case: emptydir-overfull, field: shorter wait2 Ended}
- {name: current-statuses, case: crash-loop.*, field: 'shorter wait2 c:running:2'}
- {name: current-statuses, case: marked-failed, field: 'event Normal Killing .*|journal: c term', original: absent}
- name: current-statuses
  case: marked-failed
  field: 'look1\.(conditions\[\w*Ready\w*\]|containerStatuses\[c\]\.(ready|started|state))'
  original: 'true|.*status: True\}|\{running: .*'
# The original's status stands still while it stops a container.
- name: current-statuses
  case: liveness-beside-hook|one-exits-while-stopping|sidecar-dies-during-stop
  field: 'look1\.(conditions\[(Containers)?Ready\]|\w+\[[ds]\]\.(ready|started|state))'
  original: 'true|.*status: True\}|\{running: .*'
# The original has removed the previous container.
- {name: current-statuses, case: crash-loop, field: '.*logs previous=true', ours: "out\n", original: 'unable to retrieve .*'}
- {name: current-statuses, field: 'look\d+\.\w+\[\w+\]\.lastState', ours: '\{terminated: .*', original: '.*used to be Running.*'}

- name: failed-start-is-not-a-crash
  case: image-bad-then-deleted|image-changed-to-bad|bad-image-shown-as-crash|waiting-container-never-ends
  field: 'event Normal BackOff .*pulling image.*|event Warning Failed .*: Error: ImagePullBackOff'
- {name: failed-start-is-not-a-crash, case: bad-image-shown-as-crash, field: 'event Warning BackOff .*', ours: absent}

- {name: shortened-grace-period, case: 'grace-shortened.*', field: shorter wait3 Released}
- {name: shortened-grace-period, case: grace-shortened-in-hook, field: 'journal: preStop begins', ours: "2", original: "1"}
- {name: shortened-grace-period, case: grace-shortened-in-hook, field: 'event Warning FailedPreStopHook .*', original: absent}

- {name: deletion-interrupts, case: pull-deleted|poststart-hangs-deleted|deleted-while-killed, field: 'shorter wait\d Released'}
- {name: deletion-interrupts, case: pull-deleted, field: 'event Warning Failed .*', ours: absent}
- name: deletion-interrupts
  case: poststart-hangs-deleted
  field: 'event Normal \w+ spec.containers\{d\}.*|journal: d .*|look1\.(phase|conditions\[\w+\]|containerStatuses\[d\]\.\w+)'
- name: deletion-interrupts
  case: deleted-while-killed
  field: 'journal: (c start|c term|preStop begins)|look1\.containerStatuses\[c\]\.(lastState|restartCount)'
  ours: '[01]|\{\}'
- name: deletion-interrupts
  case: deadline-no-volume
  field: 'event Normal DeadlineExceeded .*|look1\.(phase|reason|message|conditions\[(Containers)?Ready\]|containerStatuses\[c\]\.state)'
  ours: 'recorded|Failed|DeadlineExceeded|Pod was active.*|.*(PodFailed|ContainerStatusUnknown).*'
- {name: deletion-interrupts, case: deadline-no-volume, field: timeout of wait1 Ended, ours: '[\d.]+s'}

- {name: first-probe, case: probe-first-ready|probe-request|probe-cadence, field: 'shorter wait\d .*'}
- {name: first-probe, case: probe-variables, field: 'journal: probe .*', ours: "1"}

- name: restart-all-containers
  field: 'look\d+\.\w+\[\w+\]\.lastState'
  ours: '\{terminated: .*'
  original: '.*reason: RestartingAllContainers.*'

- name: last-volume-content
  case: restart-map-deleted
  field: 'journal: c (start|v)|look1\.(conditions\[(Containers)?Ready\]|containerStatuses\[c\]\.\w+)'
- {name: last-volume-content, case: 'restart-.*', field: 'event Warning FailedMount .* not registered', ours: absent}

- name: stuck-pods-go-on
  case: liveness-onfailure-twice
  field: 'journal: c (start|term)|event Warning BackOff .*|look1\.(conditions\[\w+\]|containerStatuses\[c\]\.\w+)'
- {name: stuck-pods-go-on, case: liveness-onfailure-twice, field: look1.phase, ours: Running, original: Succeeded}
- name: stuck-pods-go-on
  case: sandbox-killed-onfailure-after-init
  field: 'journal: c start|look1\.(conditions\[\w+\]|containerStatuses\[c\]\.\w+)'
- {name: stuck-pods-go-on, case: sandbox-killed-onfailure-after-init, field: look1.phase, ours: Running, original: Succeeded}
- name: stuck-pods-go-on
  case: rule-liveness
  field: 'journal: c start|event Normal Killing .*|look1\.(conditions\[\w*Ready\w*\]|containerStatuses\[c\]\.\w+)'
- name: stuck-pods-go-on
  case: oom-child-of-init
  field: 'look1\.(phase|conditions\[(Containers)?Ready\]|containerStatuses\[c\]\.state)'
  ours: 'Failed|.*(PodFailed|ContainerStatusUnknown).*'

- {name: address-of-dead-sandbox, case: 'sandbox-killed-.*|seed-\d+', field: 'look\d\.podIPs?', ours: absent}
- {name: address-of-dead-sandbox, case: restart-finished, field: 'look1\.podIPs?', original: absent}

- {name: node-name-in-hosts, case: names-host, field: "journal: (NODEIP\tNODE)?"}

# The sandbox dies while the original has not yet reported the restart of an init container or a sidecar.
- {name: current-statuses, case: seed-301, field: 'look2\.initContainerStatuses(\[i\]\.lastState|\[k\]\.restartCount)'}
- {name: current-statuses, case: seed-228, field: 'look2\.initContainerStatuses\[k\]\.(lastState|restartCount)'}
