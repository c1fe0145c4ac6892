# Persistent volumes, and the modes of volumes.
volume-folder-mode:
- POST secrets: {metadata: {name: s}}
- start:
    restartPolicy: Never
    securityContext: {fsGroup: 2000}
    containers: [{name: c, run: 'stat -c "%a %g" /v >>/j/log', volumeMounts: [{name: v, mountPath: /v}]}]
    volumes: [{name: v, secret: {secretName: s}}]
- to Ended

claim-of-host-path:
- POST /api/v1/persistentvolumes:
    metadata: {name: <namespace>}
    spec: {capacity: {storage: 1Mi}, accessModes: [ReadWriteOnce], hostPath: {path: <folder>/data, type: DirectoryOrCreate}}
- POST persistentvolumeclaims: &claim
    metadata: {name: data}
    spec: {storageClassName: "", volumeName: <namespace>, accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Mi}}}
- sleep 3
- start: &writer
    restartPolicy: Never
    securityContext: {fsGroup: 2000}
    containers:
    - name: c
      run: (touch /v/f /sub/f /ro/f; stat -c "%n %a %g" /v /v/f /sub /sub/f) >>/j/log 2>&1
      volumeMounts:
      - {name: v, mountPath: /v}
      - {name: v, mountPath: /sub, subPath: a/b}
      - {name: v, mountPath: /ro, readOnly: true}
    volumes: [{name: v, persistentVolumeClaim: {claimName: data}}]
- to Ended; look 3

claim-of-local-volume:
- POST /api/v1/persistentvolumes:
    metadata: {name: <namespace>, annotations: {pv.beta.kubernetes.io/gid: "3000"}}
    spec:
      capacity: {storage: 1Mi}
      accessModes: [ReadWriteOnce]
      local: {path: <folder>}
      nodeAffinity: &here
        required: {nodeSelectorTerms: [{matchExpressions: [{key: kubernetes.io/hostname, operator: In, values: [<node>]}]}]}
- POST persistentvolumeclaims: *claim
- sleep 3
- start: *writer
- to Ended; look 3

claim-of-missing-folder:
- POST /api/v1/persistentvolumes:
    metadata: {name: <namespace>}
    spec: {capacity: {storage: 1Mi}, accessModes: [ReadWriteOnce], local: {path: <folder>/none}, nodeAffinity: *here}
- POST persistentvolumeclaims: *claim
- sleep 3
- start: *writer
- look 6

claim-on-other-node:
- POST /api/v1/persistentvolumes:
    metadata: {name: <namespace>}
    spec:
      capacity: {storage: 1Mi}
      accessModes: [ReadWriteOnce]
      local: {path: <folder>}
      nodeAffinity: {required: {nodeSelectorTerms: [{matchExpressions: [{key: kubernetes.io/hostname, operator: In, values: [other]}]}]}}
- POST persistentvolumeclaims: *claim
- sleep 3
- start: *writer
- look 6

claim-not-bound:
- simulate: {}
- POST persistentvolumeclaims: *claim
- start: *writer
- look 5; delete; wait Released

claim-missing:
- simulate: {}
- start: *writer
- look 5
