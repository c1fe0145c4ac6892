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
  validations:
  - expression: request.namespace == 'kube-system' || namespaceObject.metadata.?labels[?'mk.dev/mirror-pods'].orValue('') == 'true'
    message: a mirror pod must be in kube-system, or in a namespace with the label mk.dev/mirror-pods=true
  - expression: request.namespace != 'kube-system' || object.metadata.?labels.orValue({}).all(key, key in ['component', 'tier'])
    message: a mirror pod in kube-system can only have the labels component and tier, so that it cannot join the Services of add-ons
  - expression: object.metadata.name.endsWith('-' + object.spec.?nodeName.orValue(''))
    message: the name of a mirror pod must end with a hyphen and the name of its node
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata: {name: mk-mirror-pods}
spec: {policyName: mk-mirror-pods, validationActions: [Deny]}
