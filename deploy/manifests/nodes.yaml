# A node chooses the namespace, name and labels of its mirror pods. Without this policy, as in Kubernetes, a stolen node can join any
# Service and take the name of any pod. A static pod whose mirror pod is refused still runs, but the API does not show it.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata: {name: mk-mirror-pods}
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [pods]}]
  matchConditions:
  - name: node
    expression: request.userInfo.username.startsWith('system:node:')
  variables:
  - {name: isOpen, expression: "namespaceObject.metadata.?labels[?'mk.dev/mirror-pods'].orValue('') == 'true'"}
  validations:
  - expression: variables.isOpen || request.namespace in ['default', 'kube-system']
    message: a mirror pod must be in default, in kube-system, or in a namespace with the label mk.dev/mirror-pods=true
  # The kubelet then creates the mirror pod without its labels.
  - expression: >-
      variables.isOpen || object.metadata.?labels.orValue({}).all(key, request.namespace == 'kube-system' && key in ['component', 'tier'])
    message: this mirror pod can have labels only if its namespace has the label mk.dev/mirror-pods=true
  - expression: object.metadata.name.endsWith('-' + object.spec.?nodeName.orValue(''))
    message: the name of a mirror pod must end with a hyphen and the name of its node
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata: {name: mk-mirror-pods}
spec: {policyName: mk-mirror-pods, validationActions: [Deny]}
---
# Labels attract pods, and a node can read the Secrets of its pods. Without this policy, as in Kubernetes, a stolen node can give itself
# a label such as pool=secure. It allows any labels at registration, so --node-labels works; a node cannot delete its Node object.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata: {name: mk-node-labels}
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: [CREATE, UPDATE], resources: [nodes, nodes/status]}]
  matchConditions:
  - name: node
    expression: request.userInfo.username.startsWith('system:node:')
  variables:
  - {name: isNew, expression: "request.operation == 'CREATE'"}
  - {name: providerID, expression: "object.?spec.?providerID.orValue('')"}
  - {name: before, expression: "oldObject.metadata.?labels.orValue({})"}
  - {name: after, expression: "object.metadata.?labels.orValue({})"}
  - name: maintained
    expression: "['kubernetes.io/hostname', 'kubernetes.io/os', 'kubernetes.io/arch', 'beta.kubernetes.io/os', 'beta.kubernetes.io/arch']"
  validations:
  - expression: >-
      variables.isNew || variables.before.all(key, key in variables.after) && variables.after.all(key, key in variables.maintained ||
        (key in variables.before ? variables.before[key] == variables.after[key] : key.startsWith('topology.') && key.contains('/')))
    message: a registered node cannot change its labels, except to update its hostname, os and arch, or to add topology.*/* labels
    reason: Forbidden # as from NodeRestriction: the kubelet then goes on with the labels of other CSI drivers
  # The cloud controller manager deletes a node whose providerID names a machine that is gone. The node could then register again.
  - expression: "variables.providerID == (variables.isNew ? '' : oldObject.?spec.?providerID.orValue(''))"
    message: a node cannot set its providerID; the cloud controller manager or an administrator sets it
    reason: Forbidden # the original kubelet then uses a Node object that an administrator has created
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata: {name: mk-node-labels}
spec: {policyName: mk-node-labels, validationActions: [Deny]}
