# The metrics server, src/Addons/Metrics: kubectl top and the HorizontalPodAutoscaler read from it. It adds the authority of its
# certificate to the APIService itself.
apiVersion: v1
kind: ServiceAccount
metadata: {name: metrics-server, namespace: kube-system}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: {name: "system:metrics-server"}
rules:
- {apiGroups: [""], resources: [nodes, pods/network], verbs: [list]} # with the original API server, add "pods"
- {apiGroups: [apiregistration.k8s.io], resources: [apiservices], resourceNames: [v1beta1.metrics.k8s.io], verbs: [patch]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: {name: "system:metrics-server"}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: "system:metrics-server"}
subjects:
- {kind: ServiceAccount, name: metrics-server, namespace: kube-system}
---
# Every kubelet receives the token of this account, which gives access to nothing but metrics.
apiVersion: v1
kind: ServiceAccount
metadata: {name: metrics-scraper, namespace: kube-system}
automountServiceAccountToken: false
---
apiVersion: v1
kind: Secret
metadata:
  name: metrics-scraper
  namespace: kube-system
  annotations: {kubernetes.io/service-account.name: metrics-scraper}
type: kubernetes.io/service-account-token
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: {name: "system:metrics-scraper"}
rules:
- {apiGroups: [""], resources: [nodes/metrics], verbs: [get]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: {name: "system:metrics-scraper"}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: "system:metrics-scraper"}
subjects:
- {kind: ServiceAccount, name: metrics-scraper, namespace: kube-system}
---
# The node of the metrics server has the token of its account. If that node is stolen, it must not take over the API of the metrics, which
# decide how workloads are scaled.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata: {name: metrics-server}
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
    - {apiGroups: [apiregistration.k8s.io], apiVersions: [v1], operations: [UPDATE], resources: [apiservices]}
  matchConditions:
  - name: metrics-server
    expression: request.userInfo.username == 'system:serviceaccount:kube-system:metrics-server'
  validations:
  - expression: >-
      object.spec.service == oldObject.spec.service
      && object.spec.?insecureSkipTLSVerify == oldObject.spec.?insecureSkipTLSVerify
      && object.spec.groupPriorityMinimum == oldObject.spec.groupPriorityMinimum
      && object.spec.versionPriority == oldObject.spec.versionPriority
      && object.metadata.?labels == oldObject.metadata.?labels
      && object.metadata.?ownerReferences == oldObject.metadata.?ownerReferences
      && object.metadata.?finalizers == oldObject.metadata.?finalizers
    message: the metrics server can only change the caBundle
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata: {name: metrics-server}
spec: {policyName: metrics-server, validationActions: [Deny]}
---
# The original's manifest sets insecureSkipTLSVerify, which is refused while the APIService has our caBundle.
apiVersion: admissionregistration.k8s.io/v1
kind: MutatingAdmissionPolicy
metadata: {name: mk-metrics-handover}
spec:
  failurePolicy: Ignore
  reinvocationPolicy: Never
  matchConstraints:
    resourceRules:
    - apiGroups: [apiregistration.k8s.io]
      apiVersions: [v1]
      operations: [UPDATE]
      resources: [apiservices]
      resourceNames: [v1beta1.metrics.k8s.io]
  matchConditions:
  - name: unverified
    expression: object.spec.?insecureSkipTLSVerify.orValue(false) && has(object.spec.caBundle)
  mutations:
  - patchType: JSONPatch
    jsonPatch: {expression: "[JSONPatch{op: 'remove', path: '/spec/caBundle'}]"}
---
apiVersion: admissionregistration.k8s.io/v1
kind: MutatingAdmissionPolicyBinding
metadata: {name: mk-metrics-handover}
spec: {policyName: mk-metrics-handover}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {name: metrics-server-auth-reader, namespace: kube-system}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: extension-apiserver-authentication-reader}
subjects:
- {kind: ServiceAccount, name: metrics-server, namespace: kube-system}
---
# Who may use the metrics of a namespace: everyone who may view it.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: "system:aggregated-metrics-reader"
  labels:
    rbac.authorization.k8s.io/aggregate-to-view: "true"
    rbac.authorization.k8s.io/aggregate-to-edit: "true"
    rbac.authorization.k8s.io/aggregate-to-admin: "true"
rules:
- {apiGroups: [metrics.k8s.io], resources: [pods, nodes], verbs: [get, list]}
---
apiVersion: v1
kind: Service
metadata:
  name: metrics-server
  namespace: kube-system
  labels: {k8s-app: metrics-server}
spec:
  selector: {k8s-app: metrics-server}
  ports:
  - {name: https, port: 443, protocol: TCP, targetPort: https}
---
apiVersion: apiregistration.k8s.io/v1
kind: APIService
metadata:
  name: v1beta1.metrics.k8s.io
  labels: {k8s-app: metrics-server}
spec:
  group: metrics.k8s.io
  version: v1beta1
  groupPriorityMinimum: 100
  versionPriority: 100
  service: {namespace: kube-system, name: metrics-server, port: 443}
---
# The original's manifest can be applied over this one, so every field that it does not set must also suit the original.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: metrics-server
  namespace: kube-system
  labels: {k8s-app: metrics-server}
spec:
  replicas: 1
  # The API servers trust the certificate of one process, so the old pod ends at once.
  strategy: {type: RollingUpdate, rollingUpdate: {maxUnavailable: 1}}
  selector:
    matchLabels: {k8s-app: metrics-server}
  template:
    metadata:
      labels: {k8s-app: metrics-server}
    spec:
      serviceAccountName: metrics-server
      priorityClassName: system-cluster-critical
      tolerations:
      - {key: CriticalAddonsOnly, operator: Exists}
      - {key: node-role.kubernetes.io/control-plane, effect: NoSchedule}
      containers:
      - name: metrics-server
        image: $(IMAGE)
        args: [mk-metrics, --secure-port=10250, --kubelet-token-file=/var/run/secrets/kubelet/token]
        ports:
        - {name: https, containerPort: 10250, protocol: TCP}
        startupProbe: {tcpSocket: {port: https}, periodSeconds: 1, failureThreshold: 300}
        readinessProbe: {httpGet: {path: /readyz, port: 8080}, timeoutSeconds: 5}
        livenessProbe: {httpGet: {path: /livez, port: 8080}, timeoutSeconds: 5, periodSeconds: 30}
        resources:
          requests: {cpu: 50m, memory: 70Mi}
          limits: {memory: 200Mi}
        securityContext:
          allowPrivilegeEscalation: false
          readOnlyRootFilesystem: true
          runAsNonRoot: true
          runAsUser: 1000
          capabilities: {drop: [ALL]}
        volumeMounts:
        - {name: dotnet, mountPath: /usr/share/dotnet, readOnly: true}
        - {name: kubelet-token, mountPath: /var/run/secrets/kubelet, readOnly: true}
      volumes:
      - {name: kubelet-token, secret: {secretName: metrics-scraper, items: [{key: token, path: token}]}}
      - {name: dotnet, hostPath: {path: $(DOTNET_ROOT), type: Directory}}
