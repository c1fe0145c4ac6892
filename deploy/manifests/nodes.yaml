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
  - expression: >-
      request.namespace in ['default', 'kube-system'] || namespaceObject.metadata.?labels[?'mk.dev/mirror-pods'].orValue('') == 'true'
    message: a mirror pod must be in default, in kube-system, or in a namespace with the label mk.dev/mirror-pods=true
  - expression: >-
      request.namespace != 'kube-system' || !(object.metadata.?labels[?'k8s-app'].orValue('') in ['kube-dns', 'metrics-server'])
    message: a mirror pod in kube-system must not have the label k8s-app=kube-dns or k8s-app=metrics-server, which Services select
  - expression: object.metadata.name.endsWith('-' + object.spec.?nodeName.orValue(''))
    message: the name of a mirror pod must end with a hyphen and the name of its node
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata: {name: mk-mirror-pods}
spec: {policyName: mk-mirror-pods, validationActions: [Deny]}
