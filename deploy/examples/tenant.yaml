# A namespace for a tenant that you do not trust, in a cluster with --multi-tenant. See docs/secure/tenants.md.
# To remove a tenant, delete only its namespace: all tenants share the admission policy in this file.
apiVersion: v1
kind: Namespace
metadata:
  name: tenant-a
  labels: { pod-security.kubernetes.io/enforce: restricted, example.mk.dev/user-id: "10001" }
  annotations: { mk.dev/max-object-size: 64Ki, mk.dev/hide-system-writes-from-webhooks: "true" }
---
apiVersion: v1
kind: LimitRange
metadata: { name: defaults, namespace: tenant-a }
spec:
  limits:
    - type: Container
      default: { cpu: 500m, memory: 128Mi, ephemeral-storage: 256Mi }
      defaultRequest: { cpu: 50m }
      min: { cpu: 10m, memory: 8Mi, ephemeral-storage: 1Mi } # for CPU and memory, a limit of 0 means no limit
---
apiVersion: v1
kind: ResourceQuota
metadata: { name: amounts, namespace: tenant-a }
spec:
  hard:
    requests.cpu: "1"
    requests.memory: 2Gi # a pod-level request can exceed the limits of the containers
    limits.cpu: "5"
    limits.memory: 2Gi
    limits.ephemeral-storage: 3Gi
    requests.storage: 5Gi
    persistentvolumeclaims: "10"
    standard.storageclass.storage.k8s.io/persistentvolumeclaims: "0" # claims must have the class "limited"
    pods: "10"
    services: "10"
    services.loadbalancers: "0"
    services.nodeports: "0"
    count/pods: "20" # includes finished pods
    count/configmaps: "30"
    count/secrets: "30"
    count/serviceaccounts: "10"
    count/endpoints: "10"
    count/events: "2000"
    count/replicationcontrollers: "10"
    count/controllerrevisions.apps: "100"
    count/daemonsets.apps: "2"
    count/deployments.apps: "10"
    count/replicasets.apps: "120"
    count/statefulsets.apps: "5"
    count/cronjobs.batch: "5"
    count/jobs.batch: "30"
    count/horizontalpodautoscalers.autoscaling: "10"
    count/leases.coordination.k8s.io: "10"
    count/endpointslices.discovery.k8s.io: "40"
    count/ingresses.networking.k8s.io: "10"
    count/poddisruptionbudgets.policy: "10"
    count/resourceclaims.resource.k8s.io: "0"
    count/resourceclaimtemplates.resource.k8s.io: "0"
---
apiVersion: v1
kind: ResourceQuota
metadata: { name: no-system-pods, namespace: tenant-a }
spec:
  hard: { pods: "0" }
  scopeSelector:
    matchExpressions:
      - { scopeName: PriorityClass, operator: In, values: [system-cluster-critical, system-node-critical] }
---
apiVersion: v1
kind: ResourceQuota
metadata: { name: no-affinity-to-other-namespaces, namespace: tenant-a }
spec:
  hard: { pods: "0" }
  scopes: [CrossNamespacePodAffinity]
---
apiVersion: v1
kind: ResourceQuota
metadata: { name: no-volume-attributes-classes, namespace: tenant-a }
spec:
  hard: { persistentvolumeclaims: "0" }
  scopes: [VolumeAttributesClass]
---
# Pods can reach each other and the cluster's DNS.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: { name: isolated, namespace: tenant-a }
spec:
  podSelector: {}
  policyTypes: [Ingress, Egress]
  ingress:
    - from: [{ podSelector: {} }]
  egress:
    - to: [{ podSelector: {} }]
    - to:
        - namespaceSelector: { matchLabels: { kubernetes.io/metadata.name: kube-system } }
          podSelector: { matchLabels: { k8s-app: kube-dns } }
      ports: [{ port: 53, protocol: UDP }, { port: 53, protocol: TCP }]
---
# All tenants share this policy. The role "edit" alone would let them change NetworkPolicies, run as any user,
# and keep their pods running after they are deleted.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata: { name: tenants }
spec:
  matchConstraints:
    namespaceSelector:
      matchExpressions: [{ key: example.mk.dev/user-id, operator: Exists }]
    resourceRules:
      - { apiGroups: [networking.k8s.io], apiVersions: [v1], operations: ["*"], resources: [networkpolicies] }
      - { apiGroups: [""], apiVersions: [v1], operations: [CREATE, DELETE], resources: [pods, pods/eviction] }
      - { apiGroups: [""], apiVersions: [v1], operations: [UPDATE], resources: [pods/ephemeralcontainers] }
  variables:
    - { name: user, expression: "int(namespaceObject.metadata.labels['example.mk.dev/user-id'])" }
    - { name: isPod, expression: "request.kind.kind == 'Pod' && request.operation != 'DELETE'" }
    - name: grace
      expression: >-
        request.operation == 'DELETE' ? dyn(request.options).?gracePeriodSeconds.orValue(0)
        : request.kind.kind == 'Eviction' ? dyn(object).?deleteOptions.?gracePeriodSeconds.orValue(0)
        : variables.isPod ? object.spec.terminationGracePeriodSeconds : 0
  validations:
    - expression: >-
        request.resource.resource != 'networkpolicies'
        || authorizer.group('networking.k8s.io').resource('networkpolicies').check('delete').allowed()
      message: only administrators can change NetworkPolicies
    - expression: >-
        !variables.isPod || object.spec.?securityContext.?runAsUser.orValue(variables.user) == variables.user
        && [object.spec.containers, object.spec.?initContainers.orValue([]), object.spec.?ephemeralContainers.orValue([])].all(list,
        list.all(c, c.?securityContext.?runAsUser.orValue(object.spec.?securityContext.?runAsUser.orValue(0)) == variables.user))
      messageExpression: "'runAsUser must be ' + string(variables.user)"
    # The kernel counts what a pod with a user namespace uses toward the limits of root.
    - { expression: "!variables.isPod || object.spec.?hostUsers.orValue(true)", message: hostUsers must not be false }
    - { expression: variables.grace <= 300, message: a grace period must not exceed 300 seconds }
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata: { name: tenants }
spec: { policyName: tenants, validationActions: [Deny] }
---
# This comes last, so that the tenant has no access before its restrictions exist.
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: { name: tenant, namespace: tenant-a }
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: edit }
subjects: [{ apiGroup: rbac.authorization.k8s.io, kind: Group, name: tenant-a }]
