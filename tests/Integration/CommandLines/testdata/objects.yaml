# The state that every line starts from. The default namespace is shop; owners get their UIDs when they are created.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: widgets.example.com}
spec:
  group: example.com
  scope: Namespaced
  names: {kind: Widget, plural: widgets, shortNames: [wd]}
  versions:
  - name: v1
    served: true
    storage: true
    subresources: {status: {}}
    schema:
      openAPIV3Schema:
        type: object
        properties:
          spec: {type: object, description: What is wanted., properties: {size: {type: integer, description: How large it is.}}}
          status: {type: object, x-kubernetes-preserve-unknown-fields: true}
---
apiVersion: v1
kind: Namespace
metadata: {name: shop}
---
apiVersion: v1
kind: Namespace
metadata: {name: other, labels: {tier: front}}
---
apiVersion: v1
kind: ServiceAccount
metadata: {name: default}
---
apiVersion: v1
kind: ServiceAccount
metadata: {name: default, namespace: other}
---
apiVersion: v1
kind: ServiceAccount
metadata: {name: robot, labels: {tier: front}}
---
apiVersion: v1
kind: Node
metadata: {name: n1, labels: {zone: a, tier: front}}
spec: {taints: [{key: team, value: x, effect: NoSchedule}]}
status:
  capacity: {cpu: '2', memory: 4Gi, pods: '110'}
  conditions: [{type: Ready, status: 'True', lastHeartbeatTime: '2020-01-02T03:04:05Z', lastTransitionTime: '2020-01-02T03:04:05Z'}]
---
apiVersion: v1
kind: Node
metadata: {name: n2, labels: {zone: b}}
spec: {unschedulable: true}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: one
  labels: {id: one, app: web, tier: front}
  annotations:
    tier: front
    kubectl.kubernetes.io/last-applied-configuration: |
      {"apiVersion":"v1","data":{"a":"1","b":"2"},"kind":"ConfigMap","metadata":{"annotations":{},"name":"one","namespace":"shop"}}
data: {a: '1', b: '2'}
---
apiVersion: v1
kind: ConfigMap
metadata: {name: two, labels: {id: two, tier: front}}
data: {a: 10.96.0.5, some-key: "two\nlines"}
---
apiVersion: v1
kind: ConfigMap
metadata: {name: one, namespace: other, labels: {id: one, app: web}}
data: {a: other}
---
apiVersion: v1
kind: Secret
metadata: {name: token, labels: {app: web, tier: front}}
stringData: {a: secret}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: web, labels: {app: web, tier: front}, annotations: {deployment.kubernetes.io/revision: '2', kubernetes.io/change-cause: second}}
spec:
  replicas: 2
  selector: {matchLabels: {app: web}}
  template:
    metadata: {labels: {app: web}}
    spec:
      containers:
      - {name: web, image: 'nginx:1', ports: [{name: http, containerPort: 80}], env: [{name: MODE, value: live}], resources: {requests: {cpu: 50m}}}
      - {name: side, image: 'busybox:1'}
status: {observedGeneration: 1, replicas: 2, updatedReplicas: 2, readyReplicas: 2, availableReplicas: 2, conditions: [{type: Available, status: 'True'}]}
---
apiVersion: apps/v1
kind: ReplicaSet
metadata:
  name: web-1
  labels: {app: web, pod-template-hash: h1}
  annotations: {deployment.kubernetes.io/revision: '1', kubernetes.io/change-cause: first}
  ownerReferences: [{apiVersion: apps/v1, kind: Deployment, name: web, controller: true}]
spec:
  replicas: 0
  selector: {matchLabels: {app: web, pod-template-hash: h1}}
  template:
    metadata: {labels: {app: web, pod-template-hash: h1}}
    spec:
      containers:
      - {name: web, image: 'nginx:0', ports: [{name: http, containerPort: 80}], env: [{name: MODE, value: live}], resources: {requests: {cpu: 50m}}}
      - {name: side, image: 'busybox:1'}
---
apiVersion: apps/v1
kind: ReplicaSet
metadata:
  name: web-2
  labels: {app: web, pod-template-hash: h2}
  annotations: {deployment.kubernetes.io/revision: '2', kubernetes.io/change-cause: second}
  ownerReferences: [{apiVersion: apps/v1, kind: Deployment, name: web, controller: true}]
spec:
  replicas: 2
  selector: {matchLabels: {app: web, pod-template-hash: h2}}
  template:
    metadata: {labels: {app: web, pod-template-hash: h2}}
    spec:
      containers:
      - {name: web, image: 'nginx:1', ports: [{name: http, containerPort: 80}], env: [{name: MODE, value: live}], resources: {requests: {cpu: 50m}}}
      - {name: side, image: 'busybox:1'}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: paused, labels: {id: two}}
spec:
  paused: true
  selector: {matchLabels: {app: paused}}
  template: {metadata: {labels: {app: paused}}, spec: {containers: [{name: web, image: 'nginx:1'}]}}
status: {observedGeneration: 1, replicas: 1, updatedReplicas: 1, readyReplicas: 1, availableReplicas: 1}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: db, labels: {tier: front}}
spec:
  serviceName: db
  selector: {matchLabels: {app: db}}
  template: {metadata: {labels: {app: db}}, spec: {containers: [{name: web, image: 'nginx:1'}]}}
status: {observedGeneration: 1, replicas: 1, readyReplicas: 1, updatedReplicas: 1}
---
apiVersion: apps/v1
kind: DaemonSet
metadata: {name: agent}
spec:
  selector: {matchLabels: {app: agent}}
  template: {metadata: {labels: {app: agent}}, spec: {containers: [{name: web, image: 'nginx:1'}]}}
status: {observedGeneration: 1}
---
apiVersion: apps/v1
kind: ControllerRevision
metadata: {name: db-1, labels: {app: db}, ownerReferences: [{apiVersion: apps/v1, kind: StatefulSet, name: db, controller: true}]}
revision: 1
data: {spec: {template: {$patch: replace, metadata: {labels: {app: db}}, spec: {containers: [{name: web, image: 'nginx:0'}]}}}}
---
apiVersion: apps/v1
kind: ControllerRevision
metadata: {name: agent-1, labels: {app: agent}, ownerReferences: [{apiVersion: apps/v1, kind: DaemonSet, name: agent, controller: true}]}
revision: 1
data: {spec: {template: {$patch: replace, metadata: {labels: {app: agent}}, spec: {containers: [{name: web, image: 'nginx:0'}]}}}}
---
apiVersion: v1
kind: ReplicationController
metadata: {name: old}
spec:
  template: {metadata: {labels: {app: old}}, spec: {containers: [{name: web, image: 'nginx:1'}]}}
---
apiVersion: batch/v1
kind: Job
metadata: {name: once, labels: {tier: front}}
spec:
  template: {metadata: {labels: {app: once}}, spec: {containers: [{name: web, image: 'nginx:1'}], restartPolicy: Never}}
---
apiVersion: batch/v1
kind: CronJob
metadata: {name: nightly, labels: {tier: front}}
spec:
  schedule: 0 3 * * *
  jobTemplate:
    metadata: {labels: {a: b}, annotations: {c: d}}
    spec:
      template: {metadata: {labels: {app: nightly}}, spec: {containers: [{name: web, image: 'nginx:1'}], restartPolicy: Never}}
---
apiVersion: v1
kind: Pod
metadata: {name: p1, labels: {app: web, tier: front}, ownerReferences: [{apiVersion: apps/v1, kind: ReplicaSet, name: web-2, controller: true}]}
spec:
  nodeName: n1
  containers:
  - name: web
    image: nginx:1
    ports: [{containerPort: 80}]
    env: [{name: POD, valueFrom: {fieldRef: {fieldPath: metadata.name}}}]
    livenessProbe: {httpGet: {port: 80}}
status:
  phase: Running
  conditions: [{type: Ready, status: 'True'}]
  containerStatuses: [{name: web, image: 'nginx:1', imageID: '', ready: true, restartCount: 0, state: {running: {startedAt: '2020-01-02T03:04:05Z'}}}]
---
apiVersion: v1
kind: Pod
metadata: {name: p2, labels: {id: two}}
spec: {nodeName: n2, containers: [{name: web, image: 'nginx:1'}], volumes: [{name: scratch, emptyDir: {}}]}
---
apiVersion: v1
kind: Pod
metadata: {name: agent-1, labels: {app: agent}, ownerReferences: [{apiVersion: apps/v1, kind: DaemonSet, name: agent, controller: true}]}
spec: {nodeName: n1, containers: [{name: web, image: 'nginx:1'}]}
---
apiVersion: v1
kind: Service
metadata: {name: web, labels: {app: web, tier: front}}
spec: {clusterIP: 10.96.0.5, selector: {app: web}, ports: [{port: 80, targetPort: http}]}
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata: {name: web}
spec: {rules: [{host: shop, http: {paths: [{path: /, pathType: Prefix, backend: {service: {name: web, port: {number: 80}}}}]}}]}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {name: deny}
spec: {podSelector: {matchLabels: {app: db}}, ingress: [{from: [{podSelector: {matchLabels: {app: web}}}], ports: [{port: 5432}]}]}
---
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata: {name: db}
spec: {maxReplicas: 3, scaleTargetRef: {apiVersion: apps/v1, kind: StatefulSet, name: db}}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {name: db}
spec: {minAvailable: 1, selector: {matchLabels: {app: db}}}
---
apiVersion: storage.k8s.io/v1
kind: StorageClass
metadata: {name: fast}
provisioner: example.com/disks
---
apiVersion: v1
kind: PersistentVolume
metadata: {name: disk}
spec: {capacity: {storage: 1Gi}, accessModes: [ReadWriteOnce], csi: {driver: disks.example.com, volumeHandle: d1}}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: data}
spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {name: reader}
rules: [{apiGroups: [''], resources: [configmaps], resourceNames: [one], verbs: [get, delete]}]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: {name: reader, labels: {tier: front}}
rules: [{apiGroups: ['', apps], resources: [pods, deployments], verbs: [get, list]}]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: {name: readers}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: reader}
subjects: [{kind: User, name: jo}]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: {name: admin-too}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: cluster-admin}
subjects: [{kind: User, name: admin-too}]
---
apiVersion: certificates.k8s.io/v1
kind: CertificateSigningRequest
metadata: {name: jo}
spec: {request: $REQUEST, signerName: kubernetes.io/kube-apiserver-client, usages: [client auth]}
---
apiVersion: certificates.k8s.io/v1
kind: CertificateSigningRequest
metadata: {name: jo2}
spec: {request: $REQUEST, signerName: kubernetes.io/kube-apiserver-client, usages: [client auth]}
---
apiVersion: v1
kind: Event
metadata: {name: p1.1}
involvedObject: {apiVersion: v1, kind: Pod, namespace: shop, name: p1}
type: Normal
reason: Started
message: Something happened
source: {component: kubelet}
count: 1
firstTimestamp: '2020-01-02T03:04:05Z'
lastTimestamp: '2020-01-02T03:04:05Z'
---
apiVersion: v1
kind: Event
metadata: {name: p1.2}
involvedObject: {apiVersion: v1, kind: Pod, namespace: shop, name: p1}
type: Warning
reason: Unhealthy
message: Something happened
source: {component: kubelet}
count: 1
firstTimestamp: '2020-01-02T03:05:00Z'
lastTimestamp: '2020-01-02T03:05:00Z'
---
apiVersion: example.com/v1
kind: Widget
metadata: {name: w1, labels: {app: web, tier: front}}
spec: {size: 1}
status: {conditions: [{type: Ready, status: 'True', observedGeneration: 1}]}
---
apiVersion: example.com/v1
kind: Widget
metadata: {name: w2, labels: {id: two}}
spec: {size: 2}
status: {conditions: [{type: Ready, status: 'True', observedGeneration: 0}]}
