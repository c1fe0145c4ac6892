# The StorageClasses, and the provisioner that creates their volumes as folders on the nodes.
apiVersion: storage.k8s.io/v1
kind: StorageClass
metadata:
  name: standard
  annotations: {storageclass.kubernetes.io/is-default-class: "true"}
provisioner: mk.dev/local
volumeBindingMode: WaitForFirstConsumer
reclaimPolicy: Delete
allowVolumeExpansion: true
---
# Each volume is a file system of its own, so the kernel enforces its size.
apiVersion: storage.k8s.io/v1
kind: StorageClass
metadata: {name: limited}
provisioner: mk.dev/local
parameters: {fsType: ext4}
volumeBindingMode: WaitForFirstConsumer
reclaimPolicy: Delete
allowVolumeExpansion: false
---
apiVersion: v1
kind: ServiceAccount
metadata: {name: mk-local-provisioner, namespace: kube-system}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: {name: "system:mk-local-provisioner"}
rules:
  - {apiGroups: [""], resources: [persistentvolumes], verbs: [create, delete, get, list, update, watch]}
  - {apiGroups: [""], resources: [persistentvolumeclaims], verbs: [list, patch, watch]}
  - {apiGroups: [""], resources: [nodes], verbs: [list, watch]}
  - {apiGroups: [""], resources: [persistentvolumeclaims/status], verbs: [patch]}
  - {apiGroups: [storage.k8s.io], resources: [storageclasses], verbs: [create, list, watch]}
  - {apiGroups: [""], resources: [events], verbs: [create, patch]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: {name: "system:mk-local-provisioner"}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: "system:mk-local-provisioner"}
subjects: [{kind: ServiceAccount, name: mk-local-provisioner, namespace: kube-system}]
---
# Each node can get a token of this account. With it, a stolen node can only change its own volumes: a volume of another path or node
# would give access to the other nodes. NodeRestriction knows the account by name, and checks the claim of each new volume.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata: {name: mk-local-provisioner}
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
    - {apiGroups: [""], apiVersions: [v1], operations: [CREATE, UPDATE, DELETE], resources: [persistentvolumes]}
    - {apiGroups: [""], apiVersions: [v1], operations: [UPDATE], resources: [persistentvolumeclaims, persistentvolumeclaims/status]}
  matchConditions:
  - name: provisioner
    expression: request.userInfo.username == 'system:serviceaccount:kube-system:mk-local-provisioner'
  variables:
  - name: node
    expression: request.userInfo.extra['authentication.kubernetes.io/node-name'][0]
  - name: isVolume
    expression: request.resource.resource == 'persistentvolumes'
  - name: selectedNode
    expression: oldObject.metadata.?annotations[?'volume.kubernetes.io/selected-node'].orValue('')
  - name: annotations
    expression: object.metadata.?annotations.orValue({})
  - name: oldAnnotations
    expression: oldObject.metadata.?annotations.orValue({})
  - name: status
    expression: dyn(object).?status.orValue({})
  - name: oldStatus
    expression: dyn(oldObject).?status.orValue({})
  validations:
  - expression: >-
      !variables.isVolume || [dyn(object), dyn(oldObject)].all(v, v == null
      || v.spec.?local.path.orValue('') == '$(VOLUMES_DIR)/' + variables.node + '/' + v.metadata.name
      && v.metadata.?annotations[?'pv.kubernetes.io/provisioned-by'].orValue('') == 'mk.dev/local')
    message: the provisioner of a node can only change its own volumes
  # A volume that is free, or that claims to be on other nodes too, would attract the pods of others.
  - expression: >-
      !variables.isVolume || request.operation != 'CREATE'
      || object.spec.?claimRef.?uid.orValue('').size() == 36
      && object.metadata.name in ['pvc-' + object.spec.claimRef.uid, 'pvc-' + object.spec.claimRef.uid + '-' + variables.node]
      && object.spec.?nodeAffinity.?required.nodeSelectorTerms.orValue([]).map(t, t.?matchExpressions.orValue([])
      .exists(e, e.key == 'kubernetes.io/hostname' && e.operator == 'In' && e.values == [variables.node])) == [true]
    message: the provisioner of a node can only create volumes on that node, each for one claim
  - expression: >-
      !variables.isVolume || request.operation != 'UPDATE'
      || object.spec.?claimRef == oldObject.spec.?claimRef && object.spec.?nodeAffinity == oldObject.spec.?nodeAffinity
    message: the provisioner of a node can only keep the claim and the node of a volume
  - expression: >-
      variables.isVolume || variables.selectedNode in ['', variables.node]
      && variables.annotations.all(k, k in variables.oldAnnotations && variables.annotations[k] == variables.oldAnnotations[k])
      && variables.oldAnnotations.all(k, k in variables.annotations || k == 'volume.kubernetes.io/selected-node')
      && object.spec == oldObject.spec && object.metadata.?labels == oldObject.metadata.?labels
      && object.metadata.?ownerReferences == oldObject.metadata.?ownerReferences
      && object.metadata.?finalizers == oldObject.metadata.?finalizers
    message: the provisioner of a node can only reject claims for the node and report their size
  # A write that changes nothing else could still add field managers, until the claim is too large to be scheduled.
  - expression: >-
      variables.isVolume || variables.status == variables.oldStatus && variables.annotations != variables.oldAnnotations
      || variables.oldStatus.?phase.orValue('') == 'Bound'
      && variables.oldAnnotations[?'volume.kubernetes.io/storage-provisioner'].orValue('mk.dev/local') == 'mk.dev/local'
      && [variables.status, variables.oldStatus].all(s, s.all(k, k == 'capacity' || variables.status[?k] == variables.oldStatus[?k]))
      && variables.status.?capacity.orValue({}) == dyn({'storage': dyn(object).spec.resources.requests.storage})
      && quantity(variables.status.capacity.storage).isGreaterThan(quantity(variables.oldStatus.?capacity.?storage.orValue('0')))
    message: the provisioner of a node can only reject a claim, or report that a bound claim has grown to the size that it requests
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata: {name: mk-local-provisioner}
spec: {policyName: mk-local-provisioner, validationActions: [Deny]}
---
# The provisioner creates the class local-path when a claim names it, and no other class.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata: {name: mk-local-path}
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules: [{apiGroups: [storage.k8s.io], apiVersions: [v1], operations: [CREATE], resources: [storageclasses]}]
  matchConditions:
  - name: provisioner
    expression: request.userInfo.username == 'system:serviceaccount:kube-system:mk-local-provisioner'
  validations:
  - expression: >-
      object.metadata.name == 'local-path' && object.provisioner == 'mk.dev/local' && !has(object.metadata.annotations)
      && !has(object.parameters) && !has(object.mountOptions) && !has(object.allowedTopologies)
      && object.volumeBindingMode == 'WaitForFirstConsumer'
    message: the provisioner of a node can only create the class local-path, with its usual settings
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata: {name: mk-local-path}
spec: {policyName: mk-local-path, validationActions: [Deny]}
---
# Without its finalizer, a claim could be deleted while a pod uses it. The image would keep its space, and no quota would count it.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata: {name: mk-limited-claims}
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: [UPDATE], resources: [persistentvolumeclaims]}]
  matchConditions:
  - name: limited
    expression: >-
      object.metadata.?annotations[?'volume.beta.kubernetes.io/storage-class'].or(object.spec.?storageClassName).orValue('') == 'limited'
  validations:
  - expression: >-
      'kubernetes.io/pvc-protection' in object.metadata.?finalizers.orValue([])
      || has(oldObject.metadata.deletionTimestamp) && (!('kubernetes.io/pvc-protection' in oldObject.metadata.?finalizers.orValue([]))
      || authorizer.group('').resource('persistentvolumeclaims').check('update').allowed())
    message: a claim of the class limited must keep the finalizer kubernetes.io/pvc-protection
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata: {name: mk-limited-claims}
spec: {policyName: mk-limited-claims, validationActions: [Deny]}
---
apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: mk-local-provisioner
  namespace: kube-system
  labels: {app: mk-local-provisioner}
spec:
  selector:
    matchLabels: {app: mk-local-provisioner}
  template:
    metadata:
      labels: {app: mk-local-provisioner}
    spec:
      serviceAccountName: mk-local-provisioner
      priorityClassName: system-node-critical
      tolerations: [{operator: Exists}]
      containers:
      - name: provisioner
        image: $(IMAGE)
        command: [mk-local-provisioner, --node-name=$(NODE_NAME), --volumes-dir=$(VOLUMES_DIR)/$(NODE_NAME)]
        env:
        - {name: NODE_NAME, valueFrom: {fieldRef: {fieldPath: spec.nodeName}}}
        resources:
          # With requests, its priority would preempt a user's pod when it starts on a full node.
          requests: {cpu: "0", memory: "0"}
          limits: {memory: 170Mi}
        securityContext:
          allowPrivilegeEscalation: false
          readOnlyRootFilesystem: true
          capabilities: {add: [DAC_OVERRIDE, FOWNER], drop: [ALL]}
        volumeMounts:
        - {name: dotnet, mountPath: /usr/share/dotnet, readOnly: true}
        - {name: volumes, mountPath: $(VOLUMES_DIR)}
      volumes:
      - {name: dotnet, hostPath: {path: $(DOTNET_ROOT), type: Directory}}
      - {name: volumes, hostPath: {path: $(VOLUMES_DIR), type: DirectoryOrCreate}}
