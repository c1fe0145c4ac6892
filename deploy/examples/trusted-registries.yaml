# Pods outside kube-system can use only images whose names start with one of these prefixes. docs/operate/images.md explains why.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata: { name: trusted-registries }
spec:
  matchConstraints:
    resourceRules:
      - { apiGroups: [""], apiVersions: [v1], operations: [CREATE, UPDATE], resources: [pods, pods/ephemeralcontainers] }
  variables:
    - name: prefixes # each must end with a slash
      expression: "['registry.k8s.io/', 'docker.io/library/']"
    - name: images
      expression: >-
        object.spec.containers.map(c, c.image)
        + object.spec.?initContainers.orValue([]).map(c, c.image)
        + object.spec.?ephemeralContainers.orValue([]).map(c, c.image)
        + object.spec.?volumes.orValue([]).filter(v, has(v.image)).map(v, v.image.reference)
  validations:
    # The finalizers of an older pod can still be removed.
    - expression: >-
        (oldObject != null && object.spec == oldObject.spec)
        || variables.images.all(image, variables.prefixes.exists(prefix, image.startsWith(prefix)))
      messageExpression: "'the names of images must start with ' + variables.prefixes.join(' or ')"
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata: { name: trusted-registries }
spec:
  policyName: trusted-registries
  validationActions: [Deny]
  matchResources:
    namespaceSelector:
      matchExpressions:
        - { key: kubernetes.io/metadata.name, operator: NotIn, values: [kube-system] }
