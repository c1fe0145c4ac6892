# Runs the new pods of all tenants of tenant.yaml in gVisor, which you must install first. See docs/secure/tenants.md.
apiVersion: node.k8s.io/v1
kind: RuntimeClass
metadata: { name: gvisor }
handler: runsc
overhead:
  podFixed: { memory: 32Mi }
---
apiVersion: admissionregistration.k8s.io/v1
kind: MutatingAdmissionPolicy
metadata: { name: tenant-sandbox }
spec:
  matchConstraints:
    namespaceSelector:
      matchExpressions: [{ key: example.mk.dev/user-id, operator: Exists }]
    resourceRules: [{ apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [pods] }]
  matchConditions: [{ name: no-class, expression: "!has(object.spec.runtimeClassName)" }]
  reinvocationPolicy: Never
  mutations:
    - patchType: ApplyConfiguration
      applyConfiguration: { expression: "Object{spec: Object.spec{runtimeClassName: 'gvisor'}}" }
---
apiVersion: admissionregistration.k8s.io/v1
kind: MutatingAdmissionPolicyBinding
metadata: { name: tenant-sandbox }
spec: { policyName: tenant-sandbox }
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata: { name: tenant-sandbox }
spec:
  matchConstraints:
    namespaceSelector:
      matchExpressions: [{ key: example.mk.dev/user-id, operator: Exists }]
    resourceRules:
      - { apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [pods] }
      - { apiGroups: [""], apiVersions: [v1], operations: [UPDATE], resources: [pods/ephemeralcontainers] }
  validations:
    - { expression: "object.spec.?runtimeClassName.orValue('') == 'gvisor'", message: runtimeClassName must be gvisor }
    # For each container, gVisor runs processes that do not count toward the pod's limits.
    - expression: >-
        size(object.spec.containers) + size(object.spec.?initContainers.orValue([]))
        + size(object.spec.?ephemeralContainers.orValue([])) <= 8
      message: a pod must not have more than 8 containers
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata: { name: tenant-sandbox }
spec: { policyName: tenant-sandbox, validationActions: [Deny] }
