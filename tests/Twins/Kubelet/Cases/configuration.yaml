# Configuration and volumes, and what a container sees of them.
env-appears:
- simulate: {}
- start: {containers: [{name: c, run: "say $A; serve", env: [{name: A, valueFrom: {configMapKeyRef: {name: m, key: k}}}]}]}
- wait ConfigError
- POST configmaps: {metadata: {name: m}, data: {x: "y"}}
- look 15
- PATCH configmaps/m: {data: {k: v}}
- wait Ready

secret-missing:
- simulate: {}
- POST secrets: {metadata: {name: there}}
- start:
    containers:
    - {name: c, envFrom: [{secretRef: {name: none}}]}
    - {name: d, env: [{name: A, valueFrom: {secretKeyRef: {name: there, key: k}}}]}
- wait ConfigError

volume-appears:
- simulate: {}
- start:
    containers: [{name: c, run: "say $(cat /v/f); serve", volumeMounts: [{name: v, mountPath: /v}]}]
    volumes: [{name: v, configMap: {name: m, items: [{key: k, path: f}]}}]
- look 3
- POST configmaps: {metadata: {name: m}, data: {x: "y"}}
- sleep 5
- PATCH configmaps/m: {data: {k: v}}
- wait Ready

volume-missing-deleted:
- simulate: {}
- start: {containers: [{name: c, volumeMounts: [{name: v, mountPath: /v}]}], volumes: [{name: v, secret: {secretName: none}}]}
- look 3; delete; wait Released

volume-missing-unused:
- simulate: {}
- start: {containers: [{name: c}], volumes: [{name: v, secret: {secretName: none}}]}
- look 6

hostpath-wrong-type:
- start:
    containers: [{name: c, volumeMounts: [{name: v, mountPath: /v}]}]
    volumes: [{name: v, hostPath: {path: "<folder>/log", type: Directory}}]
- look 5

subpath-variable-missing:
- start: {containers: [{name: c, volumeMounts: [{name: v, mountPath: /v, subPathExpr: "$(NONE)"}]}], volumes: [{name: v, emptyDir: {}}]}
- look 5

long-fqdn-message:
- start:
    hostname: hhhhhhhhhhhhhhhhhhhhhhhhhhhhhhhhhhhhhhhh
    subdomain: ssssssssssssssssssssssssssssss
    setHostnameAsFQDN: true
    containers: [{name: c}]
- look 5

environment:
- POST configmaps: {metadata: {name: m}, data: {A: from-map, "1.x-y": odd, R: "$(A)"}}
- POST services: {metadata: {name: web-1}, spec: {ports: [{name: a-b, port: 80}, {name: u, port: 53, protocol: UDP}]}}
- sleep 1
- start:
    restartPolicy: Never
    containers:
    - name: c
      run: '(env | sed "s/10.96.[0-9.]*/IP/" | sort; echo "$0|$1"; pwd) >>/j/log 2>&1'
      env:
      - {name: B, value: "$(A) $(C) $$(A) $$$(A) $( $() $A $$"}
      - {name: C, value: "$(KUBERNETES_SERVICE_PORT) $(R)"}
      - {name: A, value: "again $(A)"}
      - {name: E, value: ""}
      - {name: HOME, value: /x}
      - {name: F0, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
      - {name: F1, valueFrom: {fieldRef: {fieldPath: metadata.uid}}}
      - {name: F2, valueFrom: {fieldRef: {fieldPath: spec.nodeName}}}
      - {name: F3, valueFrom: {fieldRef: {fieldPath: spec.serviceAccountName}}}
      - {name: F4, valueFrom: {fieldRef: {fieldPath: status.podIPs}}}
      - {name: F5, valueFrom: {fieldRef: {fieldPath: status.hostIPs}}}
      - {name: F6, valueFrom: {fieldRef: {fieldPath: "metadata.labels['none']"}}}
      - {name: O, valueFrom: {secretKeyRef: {name: none, key: k, optional: true}}}
      - {name: R0, valueFrom: {resourceFieldRef: {resource: limits.cpu, divisor: "1"}}}
      - {name: R1, valueFrom: {resourceFieldRef: {resource: requests.cpu, divisor: 1m}}}
      - {name: R2, valueFrom: {resourceFieldRef: {resource: limits.memory, divisor: 1M}}}
      - {name: R3, valueFrom: {resourceFieldRef: {resource: requests.ephemeral-storage, divisor: "1"}}}
      workingDir: /new/dir
      args: ["$(B)", "$$(A)"]
      resources: {requests: {cpu: 15m}, limits: {memory: 50Mi}}
      envFrom: [{configMapRef: {name: m}}, {prefix: P_, configMapRef: {name: m}}]
- wait Ended

files:
- POST configmaps: &map {metadata: {name: m}, data: {k: v}, binaryData: {b: AAE=}}
- POST secrets: &secret {metadata: {name: s}, stringData: {k: v}}
- start: &files
    metadata: {labels: {b: "1", a: ""}, annotations: {a: "x\"\né"}}
    restartPolicy: Never
    containers:
    - name: c
      run: >-
        (id; cat /v/d/d/labels /v/d/notes; echo;
        find /v /var/run/secrets /etc/hosts /etc/hostname /etc/resolv.conf /dev/termination-log /dev/shm |
        xargs stat -c "%n %A %u:%g" | sed "s/[.][.]20[0-9_.]*/..D/" | sort;
        grep -v cgroup /proc/mounts | cut -d" " -f2-4 | sed -r "s/,(lowerdir|size=[0-9]{7}).*//; s/,(mode|gid)=[0-9]+//g" |
        sort) >>/j/log 2>&1
      volumeMounts:
      - {name: e, mountPath: /v/e}
      - {name: t, mountPath: /v/t}
      - {name: m, mountPath: /v/m}
      - {name: s, mountPath: /v/s}
      - {name: o, mountPath: /v/o}
      - {name: d, mountPath: /v/d}
      - {name: p, mountPath: /v/p}
      - {name: e, mountPath: /v/sub, subPath: a/b}
      - {name: m, mountPath: /v/file, subPath: k}
      - {name: m, mountPath: /v/nokey, subPath: none}
      - {name: t, mountPath: /v/ro, readOnly: true, subPath: x}
    volumes:
    - {name: e, emptyDir: {}}
    - {name: t, emptyDir: {medium: Memory, sizeLimit: 8Mi}}
    - {name: m, configMap: {name: m, defaultMode: 0500}}
    - {name: s, secret: {secretName: s, defaultMode: 0400}}
    - {name: o, configMap: {name: none, optional: true}}
    - name: d
      downwardAPI:
        items:
        - {path: d/labels, fieldRef: {fieldPath: metadata.labels}}
        - {path: notes, mode: 0400, fieldRef: {fieldPath: "metadata.annotations['a']"}}
    - {name: p, projected: {sources: [{secret: {name: s}}, {serviceAccountToken: {path: t}}]}}
- wait Ended

files-user:
- POST configmaps: *map
- POST secrets: *secret
- start: {<<: *files, securityContext: {runAsUser: 1000}}
- wait Ended

files-fsgroup:
- POST configmaps: *map
- POST secrets: *secret
- start: {<<: *files, securityContext: {runAsUser: 1000, runAsGroup: 7, fsGroup: 2000, supplementalGroups: [5]}}
- wait Ended

names:
- start:
    restartPolicy: Never
    hostname: h
    subdomain: sub
    hostAliases: [{ip: "10.1.2.3", hostnames: [a, b.test]}]
    dnsConfig: {nameservers: ["10.96.0.11"], searches: [x.test, cluster.local], options: [{name: ndots, value: "2"}]}
    containers: [{name: c, run: "(hostname; hostname -f; cat /etc/hostname /etc/hosts /etc/resolv.conf) >>/j/log 2>&1"}]
- wait Ended

names-none:
- start:
    restartPolicy: Never
    dnsPolicy: None
    dnsConfig: {nameservers: ["10.96.0.11"], searches: [x.test, cluster.local], options: [{name: ndots, value: "2"}]}
    containers: [{name: c, run: "(hostname; hostname -f; cat /etc/hostname /etc/hosts /etc/resolv.conf) >>/j/log 2>&1"}]
- wait Ended

names-default:
- start:
    restartPolicy: Never
    dnsPolicy: Default
    containers: [{name: c, run: "(hostname; hostname -f; cat /etc/hostname /etc/hosts /etc/resolv.conf) >>/j/log 2>&1"}]
- wait Ended

names-host:
- start:
    restartPolicy: Never
    hostNetwork: true
    dnsPolicy: ClusterFirstWithHostNet
    hostAliases: [{ip: "10.1.2.3", hostnames: [a, b.test]}]
    containers: [{name: c, run: "(cat /etc/hosts /etc/resolv.conf) >>/j/log 2>&1"}]
- wait Ended

process:
- start:
    restartPolicy: Never
    containers:
    - name: c
      run: >-
        (grep -E "^(Cap|NoNew|Seccomp:|Umask)" /proc/1/status; cat /proc/self/oom_score_adj; cd /sys/fs/cgroup;
        cat cpu/cpu.shares cpu/cpu.cfs_quota_us memory/memory.limit_in_bytes; ls /dev; touch /x) >>/j/log 2>&1
- wait Ended

process-limited:
- start:
    restartPolicy: Never
    containers:
    - name: c
      run: >-
        (grep -E "^(Cap|NoNew|Seccomp:|Umask)" /proc/1/status; cat /proc/self/oom_score_adj; cd /sys/fs/cgroup;
        cat cpu/cpu.shares cpu/cpu.cfs_quota_us memory/memory.limit_in_bytes; ls /dev; touch /x) >>/j/log 2>&1
      resources: {requests: {cpu: 10m, memory: 100Mi}, limits: {cpu: 500m, memory: 200Mi}}
      securityContext:
        readOnlyRootFilesystem: true
        allowPrivilegeEscalation: false
        capabilities: {drop: [ALL], add: [KILL]}
        seccompProfile: {type: RuntimeDefault}
- wait Ended

shared-processes:
- start:
    restartPolicy: Never
    shareProcessNamespace: true
    enableServiceLinks: false
    automountServiceAccountToken: false
    containers:
    - {name: c, run: "(cat /proc/1/comm; readlink /proc/1/fd/0 /proc/$$/fd/0 | tr -d 0-9) >>/j/log 2>&1", stdin: true, tty: true}
- wait Ended
