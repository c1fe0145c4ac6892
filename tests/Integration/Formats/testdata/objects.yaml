apiVersion: v1
kind: Namespace
metadata: {name: kept}
---
apiVersion: v1
kind: ConfigMap
metadata: {name: settings, namespace: kept}
data: {greeting: "Grüße, 世界\n"}
binaryData: {bytes: AAH+/w==}
---
apiVersion: v1
kind: ConfigMap
metadata: {name: deleted, namespace: kept}
---
apiVersion: v1
kind: Secret
metadata: {name: early, namespace: kept}
stringData: {password: written-before-the-snapshot}
---
apiVersion: v1
kind: ServiceAccount
metadata: {name: reader, namespace: kept}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {name: reader, namespace: kept}
rules: [{apiGroups: [""], resources: [configmaps], verbs: [get, list]}]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {name: reader, namespace: kept}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: reader}
subjects: [{kind: ServiceAccount, name: reader, namespace: kept}]
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: web, namespace: kept}
spec:
  selector: {matchLabels: {app: web}}
  template:
    metadata: {labels: {app: web}}
    spec:
      terminationGracePeriodSeconds: 1
      containers:
        - name: web
          image: mk-web:1
          ports: [{name: http, containerPort: 8080}]
          env: [{name: PASSWORD, valueFrom: {secretKeyRef: {name: early, key: password}}}]
          resources: {requests: {cpu: 20m}, limits: {memory: 64Mi}}
          volumeMounts: [{name: settings, mountPath: /etc/web}]
      volumes: [{name: settings, configMap: {name: settings}}]
---
apiVersion: v1
kind: Service
metadata: {name: web, namespace: kept}
spec:
  type: NodePort
  selector: {app: web}
  ports: [{port: 80, targetPort: http, nodePort: 30080}]
