# How the listed differences show between a simulated node and the recording. AcceptedDifference.cs describes the members.
- {name: simulated-nodes, field: 'look\d+\.\w+\[\w+\]\.state', except: 'back-off \d+s'}

- name: resources-from-cgroup
  field: 'look\d+\.resources'
  except: 'limits: \{memory: 9007199254740988Ki\}(, )?|(, )?memory: 9007199254740988Ki'
- {name: resources-from-cgroup, case: pod-level-resources, field: 'look2\.resources', except: 'requests: \{cpu: \d+m'}
- {name: resources-from-cgroup, case: requests-and-limits, field: 'look3\.resources', except: 'limits: \{.*?\}|cpu: \d+m'}
- {name: resources-from-cgroup, case: oom-never|message-after-oom, field: 'look\d\.resources', except: 'limits: \{.*?\}, '}
- {name: resources-from-cgroup, case: 'resize.*', field: 'look1\.resources', except: 'memory: \d+Mi\}\}$'}
- {name: resources-from-cgroup, case: 'resize.*', field: 'event Normal ResizeCompleted .*"40Mi".*', ours: absent}

- {name: current-statuses, case: env-appears, field: 'look2.*\.state', ours: '.*couldn.t find key.*', original: '.*"m" not found.*'}

- name: restart-all-containers
  field: 'look\d+\.\w+\[\w+\]\.lastState'
  ours: '\{terminated: .*'
  original: '.*reason: RestartingAllContainers.*'
