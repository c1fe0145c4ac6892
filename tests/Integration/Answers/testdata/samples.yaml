# One valid object of each kind. The name is "sample" unless it is given, and the namespace is the kind in lower case.
apiVersion: v1
kind: ConfigMap
metadata:
  labels: {a: b}
  annotations: {c: d}
  ownerReferences: [{apiVersion: v1, kind: Secret, name: o, uid: u, controller: true}]
data: {k: v}
binaryData: {b: AQI=}
---
apiVersion: v1
kind: Secret
type: Opaque
data: {k: dg==}
stringData: {s: t}
---
apiVersion: v1
kind: ServiceAccount
secrets: [{name: s}]
imagePullSecrets: [{name: p}]
automountServiceAccountToken: false
---
apiVersion: v1
kind: Namespace
spec: {finalizers: [example.com/f]}
status: {phase: Active, conditions: [{type: Ready, status: 'True', reason: Fine, message: m, lastTransitionTime: '2020-01-01T00:00:00Z'}]}
---
apiVersion: v1
kind: Pod
spec:
  initContainers: [{name: init, image: 'i:1'}]
  containers:
  - name: c
    image: 'i:1'
    command: [run]
    ports: [{name: http, containerPort: 80, protocol: TCP}]
    env:
    - {name: A, value: b}
    - {name: B, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
    - {name: C, valueFrom: {secretKeyRef: {name: s, key: k}}}
    envFrom: [{configMapRef: {name: m}}]
    resources: {requests: {cpu: 100m, memory: 64Mi}, limits: {memory: 128Mi}}
    volumeMounts: [{name: a, mountPath: /a}]
    livenessProbe: {httpGet: {path: /, port: http}, periodSeconds: 5}
    readinessProbe: {tcpSocket: {port: 80}}
    lifecycle: {preStop: {exec: {command: [stop]}}}
    securityContext: {runAsUser: 1000, capabilities: {drop: [ALL]}, seccompProfile: {type: RuntimeDefault}}
  volumes:
  - {name: a, emptyDir: {sizeLimit: 1Gi}}
  - {name: b, configMap: {name: m, items: [{key: k, path: p}]}}
  - {name: c, secret: {secretName: s}}
  - {name: d, persistentVolumeClaim: {claimName: c}}
  - {name: e, hostPath: {path: /tmp, type: Directory}}
  - name: f
    projected:
      sources: [{serviceAccountToken: {path: t}}, {downwardAPI: {items: [{path: name, fieldRef: {fieldPath: metadata.name}}]}}]
  restartPolicy: Always
  nodeSelector: {disk: ssd}
  tolerations: [{key: k, operator: Equal, value: v, effect: NoSchedule}]
  affinity:
    nodeAffinity:
      requiredDuringSchedulingIgnoredDuringExecution: {nodeSelectorTerms: [{matchExpressions: [{key: k, operator: In, values: [v]}]}]}
    podAntiAffinity:
      preferredDuringSchedulingIgnoredDuringExecution:
      - {weight: 1, podAffinityTerm: {topologyKey: zone, labelSelector: {matchLabels: {app: a}}}}
  topologySpreadConstraints: [{maxSkew: 1, topologyKey: zone, whenUnsatisfiable: DoNotSchedule, labelSelector: {matchLabels: {app: a}}}]
  securityContext: {fsGroup: 2000, sysctls: [{name: net.ipv4.tcp_syncookies, value: '1'}]}
  dnsConfig: {nameservers: [192.0.2.1], searches: [example.com], options: [{name: ndots, value: '2'}]}
  hostAliases: [{ip: 192.0.2.2, hostnames: [h]}]
status:
  phase: Running
  podIP: 192.0.2.3
  podIPs: [{ip: 192.0.2.3}]
  conditions: [{type: Ready, status: 'True', reason: Fine, message: m, lastTransitionTime: '2020-01-01T00:00:00Z'}]
  containerStatuses: [{name: c, image: 'i:1', imageID: id, ready: true, restartCount: 1, state: {running: {}}}]
---
apiVersion: v1
kind: PodTemplate
template: {metadata: {labels: {app: a}}, spec: {containers: [{name: c, image: 'i:1'}]}}
---
apiVersion: v1
kind: ReplicationController
spec:
  replicas: 2
  selector: {app: a}
  template: {metadata: {labels: {app: a}}, spec: {containers: [{name: c, image: 'i:1'}]}}
status: {replicas: 2, readyReplicas: 1}
---
apiVersion: v1
kind: Service
spec: {type: NodePort, selector: {app: a}, ports: [{name: http, port: 80, targetPort: 8080, protocol: TCP}], sessionAffinity: ClientIP}
status: {conditions: [{type: Ready, status: 'True', reason: Fine, message: m, lastTransitionTime: '2020-01-01T00:00:00Z'}]}
---
apiVersion: v1
kind: Endpoints
subsets: [{addresses: [{ip: 192.0.2.1, hostname: h}], ports: [{name: http, port: 80}]}]
---
apiVersion: v1
kind: Event
involvedObject: {kind: Pod, name: p, namespace: event}
reason: Started
message: m
type: Normal
count: 1
source: {component: c}
---
apiVersion: v1
kind: LimitRange
spec: {limits: [{type: Container, max: {cpu: '2'}, min: {cpu: 100m}, default: {cpu: '1'}}]}
---
apiVersion: v1
kind: ResourceQuota
spec: {hard: {pods: '10'}, scopes: [NotTerminating]}
status: {hard: {pods: '10'}, used: {pods: '1'}}
---
apiVersion: v1
kind: Node
spec: {podCIDR: 10.1.0.0/24, podCIDRs: [10.1.0.0/24], providerID: p, taints: [{key: k, value: v, effect: NoSchedule}]}
status:
  capacity: {cpu: '2'}
  addresses: [{type: InternalIP, address: 192.0.2.1}]
  conditions: [{type: Ready, status: 'True', reason: Fine, message: m, lastTransitionTime: '2020-01-01T00:00:00Z'}]
---
apiVersion: v1
kind: PersistentVolume
spec:
  capacity: {storage: 1Gi}
  accessModes: [ReadWriteOnce]
  persistentVolumeReclaimPolicy: Retain
  storageClassName: fast
  csi: {driver: csi.example.com, volumeHandle: h}
status: {phase: Available}
---
apiVersion: v1
kind: PersistentVolumeClaim
spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}, storageClassName: fast, volumeMode: Filesystem}
status: {phase: Bound, capacity: {storage: 1Gi}, accessModes: [ReadWriteOnce]}
---
apiVersion: apps/v1
kind: Deployment
spec:
  replicas: 2
  selector: {matchLabels: {app: a}, matchExpressions: [{key: app, operator: In, values: [a]}]}
  strategy: {type: RollingUpdate, rollingUpdate: {maxSurge: 1, maxUnavailable: 25%}}
  template: {metadata: {labels: {app: a}}, spec: {containers: [{name: c, image: 'i:1'}]}}
status:
  replicas: 2
  readyReplicas: 1
  observedGeneration: 1
  conditions: [{type: Ready, status: 'True', reason: Fine, message: m, lastTransitionTime: '2020-01-01T00:00:00Z'}]
---
apiVersion: apps/v1
kind: ReplicaSet
spec:
  replicas: 2
  selector: {matchLabels: {app: a}}
  template: {metadata: {labels: {app: a}}, spec: {containers: [{name: c, image: 'i:1'}]}}
status: {replicas: 2, readyReplicas: 1}
---
apiVersion: apps/v1
kind: StatefulSet
spec:
  replicas: 2
  serviceName: s
  selector: {matchLabels: {app: a}}
  template: {metadata: {labels: {app: a}}, spec: {containers: [{name: c, image: 'i:1'}]}}
  updateStrategy: {type: RollingUpdate, rollingUpdate: {partition: 1}}
  volumeClaimTemplates: [{metadata: {name: data}, spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}}]
status: {replicas: 2, readyReplicas: 1}
---
apiVersion: apps/v1
kind: DaemonSet
spec:
  selector: {matchLabels: {app: a}}
  template: {metadata: {labels: {app: a}}, spec: {containers: [{name: c, image: 'i:1'}]}}
  updateStrategy: {type: RollingUpdate, rollingUpdate: {maxUnavailable: 1}}
status: {currentNumberScheduled: 1, desiredNumberScheduled: 1, numberMisscheduled: 0, numberReady: 1}
---
apiVersion: apps/v1
kind: ControllerRevision
revision: 1
data: {a: b}
---
apiVersion: batch/v1
kind: Job
spec:
  completions: 2
  parallelism: 2
  completionMode: Indexed
  podFailurePolicy: {rules: [{action: FailJob, onExitCodes: {operator: In, values: [1]}}]}
  template: {metadata: {labels: {app: a}}, spec: {containers: [{name: c, image: 'i:1'}], restartPolicy: Never}}
status: {active: 1, startTime: '2020-01-01T00:00:00Z'}
---
apiVersion: batch/v1
kind: CronJob
spec:
  schedule: '*/5 * * * *'
  concurrencyPolicy: Forbid
  jobTemplate:
    spec:
      template: {metadata: {labels: {app: a}}, spec: {containers: [{name: c, image: 'i:1'}], restartPolicy: Never}}
status: {lastScheduleTime: '2020-01-01T00:00:00Z'}
---
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
spec:
  scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: d}
  minReplicas: 1
  maxReplicas: 3
  metrics:
  - {type: Resource, resource: {name: cpu, target: {type: Utilization, averageUtilization: 50}}}
  - {type: Pods, pods: {metric: {name: m}, target: {type: AverageValue, averageValue: '1'}}}
  behavior: {scaleDown: {stabilizationWindowSeconds: 60, policies: [{type: Pods, value: 1, periodSeconds: 60}]}}
status: {currentReplicas: 1, desiredReplicas: 2}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
spec: {minAvailable: 1, selector: {matchLabels: {app: a}}}
status: {currentHealthy: 1, desiredHealthy: 1, disruptionsAllowed: 0, expectedPods: 1}
---
apiVersion: networking.k8s.io/v1
kind: Ingress
spec:
  ingressClassName: c
  tls: [{hosts: [example.com], secretName: s}]
  rules: [{host: example.com, http: {paths: [{path: /, pathType: Prefix, backend: {service: {name: s, port: {number: 80}}}}]}}]
status: {loadBalancer: {ingress: [{ip: 192.0.2.1}]}}
---
apiVersion: networking.k8s.io/v1
kind: IngressClass
spec: {controller: example.com/c, parameters: {apiGroup: example.com, kind: Thing, name: t}}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
spec:
  podSelector: {matchLabels: {app: a}}
  policyTypes: [Ingress, Egress]
  ingress: [{from: [{podSelector: {matchLabels: {app: b}}}], ports: [{port: 80, protocol: TCP}]}]
  egress: [{to: [{ipBlock: {cidr: 10.0.0.0/8, except: [10.1.0.0/16]}}]}]
---
apiVersion: networking.k8s.io/v1
kind: IPAddress
metadata: {name: 192.0.2.9}
spec: {parentRef: {group: example.com, resource: things, namespace: ns, name: t}}
---
apiVersion: networking.k8s.io/v1
kind: ServiceCIDR
spec: {cidrs: [10.200.0.0/24]}
---
apiVersion: discovery.k8s.io/v1
kind: EndpointSlice
addressType: IPv4
endpoints: [{addresses: [192.0.2.1], conditions: {ready: true}, hostname: h, nodeName: node}]
ports: [{name: http, port: 80, protocol: TCP}]
---
apiVersion: events.k8s.io/v1
kind: Event
eventTime: '2020-01-01T00:00:00.000000Z'
regarding: {kind: Pod, name: p, namespace: event}
reason: Started
action: Start
note: m
type: Normal
reportingController: example.com/c
reportingInstance: i
---
apiVersion: coordination.k8s.io/v1
kind: Lease
spec: {holderIdentity: h, leaseDurationSeconds: 15, renewTime: '2020-01-01T00:00:00.000000Z'}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
rules: [{apiGroups: [''], resources: [pods], verbs: [get], resourceNames: [a]}]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
rules: [{apiGroups: [''], resources: [pods], verbs: [get], resourceNames: [a]}, {nonResourceURLs: [/x], verbs: [get]}]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: r}
subjects: [{kind: User, name: u}, {kind: ServiceAccount, name: s, namespace: ns}]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: r}
subjects: [{kind: User, name: u}, {kind: ServiceAccount, name: s, namespace: ns}]
---
apiVersion: scheduling.k8s.io/v1
kind: PriorityClass
value: 100
description: d
preemptionPolicy: Never
---
apiVersion: node.k8s.io/v1
kind: RuntimeClass
handler: h
overhead: {podFixed: {cpu: 100m}}
scheduling: {nodeSelector: {a: b}, tolerations: [{key: k, operator: Exists}]}
---
apiVersion: storage.k8s.io/v1
kind: StorageClass
provisioner: example.com/p
parameters: {a: b}
reclaimPolicy: Retain
allowedTopologies: [{matchLabelExpressions: [{key: zone, values: [a]}]}]
---
apiVersion: storage.k8s.io/v1
kind: CSIDriver
spec: {attachRequired: false, volumeLifecycleModes: [Persistent], tokenRequests: [{audience: a, expirationSeconds: 3600}]}
---
apiVersion: storage.k8s.io/v1
kind: CSINode
spec: {drivers: [{name: csi.example.com, nodeID: id, topologyKeys: [zone], allocatable: {count: 8}}]}
---
apiVersion: storage.k8s.io/v1
kind: CSIStorageCapacity
storageClassName: fast
capacity: 1Gi
nodeTopology: {matchLabels: {zone: a}}
---
apiVersion: storage.k8s.io/v1
kind: VolumeAttachment
spec: {attacher: csi.example.com, nodeName: node, source: {persistentVolumeName: v}}
status: {attached: true}
---
apiVersion: storage.k8s.io/v1
kind: VolumeAttributesClass
driverName: csi.example.com
parameters: {a: b}
---
apiVersion: certificates.k8s.io/v1
kind: CertificateSigningRequest
spec:
  signerName: example.com/signer
  usages: [client auth]
  expirationSeconds: 3600
  request: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURSBSRVFVRVNULS0tLS0KTUlITE1ITUNBUUF3RVRFUE1BMEdBMVVFQXd3R2MyRnRjR3hsTUZrd0V3WUhLb1pJemowQ0FRWUlLb1pJemowRApBUWNEUWdBRUx5alFrOEI0U2c1Q1VnQUhaR3VWZTVzeHYxaXZCS2MyN2xvT3Vkc2ZUMWxpTmJRMHhyT0ZDK2I2CkhWeVpTOHN3QkxQN2s2ME84TzB5bXFvYXY4d3NPS0FBTUFvR0NDcUdTTTQ5QkFNQ0EwZ0FNRVVDSVFDa1lDRHEKQis2cG4zeXpVRXBUZ2VOcld6MzZ4c0VocDhGTzdBelJRN1cwcEFJZ0JHcGl6NmtrengxempDNFVXTEh1VE43cgpVY29zSUI5OWVGZ0I3SmY2eWN3PQotLS0tLUVORCBDRVJUSUZJQ0FURSBSRVFVRVNULS0tLS0K
---
apiVersion: certificates.k8s.io/v1
kind: ClusterTrustBundle
spec:
  trustBundle: |
    -----BEGIN CERTIFICATE-----
    MIIBdzCCAR2gAwIBAgIUI6Qq74tCcEvPwaMXWOTatNM5BCkwCgYIKoZIzj0EAwIw
    ETEPMA0GA1UEAwwGc2FtcGxlMB4XDTI3MDEwOTE1NDA0NFoXDTM3MDEwNjE1NDA0
    NFowETEPMA0GA1UEAwwGc2FtcGxlMFkwEwYHKoZIzj0CAQYIKoZIzj0DAQcDQgAE
    vR3E5RKMO9evOZpA3blM6j5WBkBp8yp1GKRbMmzIchE0iOhh2hDJVUUGiQWA+v1a
    L6yw/93niPq9lj/RqKFBKKNTMFEwHQYDVR0OBBYEFGrMC2L7IIDHfNurV8ogSvWG
    1WK+MB8GA1UdIwQYMBaAFGrMC2L7IIDHfNurV8ogSvWG1WK+MA8GA1UdEwEB/wQF
    MAMBAf8wCgYIKoZIzj0EAwIDSAAwRQIhAIn85nPOC0LpkHfApIR2nN2fo1L42jln
    BeYmW6iKiZmbAiBGwjwcMBGmaamurlMBT3Ywa111qp6NIpdviiKkAYRcHA==
    -----END CERTIFICATE-----
---
apiVersion: storagemigration.k8s.io/v1
kind: StorageVersionMigration
spec: {resource: {group: apps, resource: deployments}}
status:
  resourceVersion: '5'
  conditions: [{type: Running, status: 'True', reason: Started, message: m, lastTransitionTime: '2020-01-01T00:00:00Z'}]
---
apiVersion: resource.k8s.io/v1
kind: DeviceTaintRule
spec:
  deviceSelector: {driver: gpu.example.com, pool: p, device: d}
  taint: {key: example.com/broken, value: v, effect: NoExecute, timeAdded: '2020-01-01T00:00:00Z'}
status:
  conditions: [{type: EvictionInProgress, status: 'True', reason: Pending, message: m, lastTransitionTime: '2020-01-01T00:00:00Z'}]
---
apiVersion: resource.k8s.io/v1
kind: DeviceClass
spec: {selectors: [{cel: {expression: 'true'}}], config: [{opaque: {driver: gpu.example.com, parameters: {a: b}}}]}
---
apiVersion: resource.k8s.io/v1
kind: ResourceClaim
spec: {devices: {requests: [{name: r, exactly: {deviceClassName: gpu, count: 2, selectors: [{cel: {expression: 'true'}}]}}]}}
---
apiVersion: resource.k8s.io/v1
kind: ResourceClaimTemplate
spec:
  spec: {devices: {requests: [{name: r, exactly: {deviceClassName: gpu, count: 2, selectors: [{cel: {expression: 'true'}}]}}]}}
---
apiVersion: resource.k8s.io/v1
kind: ResourceSlice
spec:
  driver: gpu.example.com
  nodeName: node
  pool: {name: p, generation: 1, resourceSliceCount: 1}
  devices: [{name: d, attributes: {model: {string: m}}, capacity: {memory: {value: 1Gi}}}]
---
apiVersion: flowcontrol.apiserver.k8s.io/v1
kind: PriorityLevelConfiguration
spec:
  type: Limited
  limited: {nominalConcurrencyShares: 5, limitResponse: {type: Queue, queuing: {queues: 8, handSize: 2, queueLengthLimit: 10}}}
---
apiVersion: flowcontrol.apiserver.k8s.io/v1
kind: FlowSchema
spec:
  priorityLevelConfiguration: {name: catch-all}
  matchingPrecedence: 500
  distinguisherMethod: {type: ByUser}
  rules:
  - subjects: [{kind: User, user: {name: u}}]
    resourceRules: [{verbs: [get], apiGroups: [''], resources: [pods], namespaces: [ns]}]
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingWebhookConfiguration
webhooks:
- name: a.example.com
  clientConfig: {service: {namespace: ns, name: hook, path: /a, port: 443}}
  rules: [{operations: [CREATE], apiGroups: [none.example.com], apiVersions: [v1], resources: [things], scope: Namespaced}]
  sideEffects: None
  admissionReviewVersions: [v1]
  failurePolicy: Ignore
  timeoutSeconds: 5
  matchConditions: [{name: m, expression: 'true'}]
---
apiVersion: admissionregistration.k8s.io/v1
kind: MutatingWebhookConfiguration
webhooks:
- name: a.example.com
  clientConfig: {url: 'https://127.0.0.1:1/a'}
  rules: [{operations: [CREATE], apiGroups: [none.example.com], apiVersions: [v1], resources: [things], scope: Namespaced}]
  sideEffects: None
  admissionReviewVersions: [v1]
  failurePolicy: Ignore
  timeoutSeconds: 5
  matchConditions: [{name: m, expression: 'true'}]
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
spec:
  matchConstraints: {resourceRules: [{operations: [CREATE], apiGroups: [none.example.com], apiVersions: [v1], resources: [things]}]}
  variables: [{name: v, expression: '1'}]
  validations: [{expression: 'true', message: m, reason: Invalid}]
  auditAnnotations: [{key: k, valueExpression: "'v'"}]
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
spec: {policyName: p, validationActions: [Deny], paramRef: {name: p, parameterNotFoundAction: Deny}}
---
apiVersion: authentication.k8s.io/v1
kind: TokenReview
spec: {token: t, audiences: [a]}
---
apiVersion: authentication.k8s.io/v1
kind: SelfSubjectReview
---
apiVersion: authorization.k8s.io/v1
kind: SubjectAccessReview
spec: {user: u, groups: [g], resourceAttributes: {namespace: ns, verb: get, resource: pods}}
---
apiVersion: authorization.k8s.io/v1
kind: LocalSubjectAccessReview
spec: {user: u, resourceAttributes: {namespace: localsubjectaccessreview, verb: get, resource: pods}}
---
apiVersion: authorization.k8s.io/v1
kind: SelfSubjectAccessReview
spec: {nonResourceAttributes: {path: /x, verb: get}}
---
apiVersion: apiregistration.k8s.io/v1
kind: APIService
metadata: {name: v1.local.example.com}
spec: {group: local.example.com, version: v1, groupPriorityMinimum: 100, versionPriority: 10}
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: widgets.example.com}
spec:
  group: example.com
  scope: Namespaced
  names: {plural: widgets, kind: Widget, shortNames: [wd]}
  versions:
  - name: v1
    served: true
    storage: true
    subresources: {status: {}, scale: {specReplicasPath: .spec.replicas, statusReplicasPath: .status.replicas}}
    additionalPrinterColumns: [{name: Color, type: string, jsonPath: .spec.color}]
    schema:
      openAPIV3Schema:
        type: object
        properties:
          spec:
            type: object
            required: [color]
            x-kubernetes-validations: [{rule: self.replicas < 50, message: too many}]
            properties:
              color: {type: string, enum: [red, green]}
              replicas: {type: integer, minimum: 0, default: 1}
              owner: {type: string, maxLength: 20, pattern: '^[a-z]+$'}
              parts:
                type: array
                x-kubernetes-list-type: map
                x-kubernetes-list-map-keys: [name]
                items: {type: object, required: [name], properties: {name: {type: string}}}
          status: {type: object, properties: {replicas: {type: integer}}}
---
apiVersion: example.com/v1
kind: Widget
metadata: {labels: {a: b}}
spec: {color: red, replicas: 2, owner: me, parts: [{name: a}]}
status: {replicas: 1}
