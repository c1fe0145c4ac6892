apiVersion: v1
kind: ServiceAccount
metadata:
  name: database-operator
  namespace: default
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: database-operator
  namespace: default
rules:
  - {apiGroups: [example.com], resources: [databases], verbs: [get, list, watch]}
  - {apiGroups: [example.com], resources: [databases/status], verbs: [update]}
  - {apiGroups: [""], resources: [pods], verbs: [list, watch, create, patch]}
  - {apiGroups: [""], resources: [secrets], verbs: [get, create]}
  - {apiGroups: [""], resources: [configmaps], resourceNames: [databases], verbs: [get, patch]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: database-operator
  namespace: default
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: database-operator}
subjects:
  - {kind: ServiceAccount, name: database-operator, namespace: default}
