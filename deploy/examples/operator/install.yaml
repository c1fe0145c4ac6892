# Runs the operator and its webhook in a cluster. It needs the objects in config, and cert-manager.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: database-operator
  namespace: default
spec:
  selector:
    matchLabels: {app: database-operator}
  template:
    metadata:
      labels: {app: database-operator}
    spec:
      serviceAccountName: database-operator
      containers:
        - name: operator
          image: database-operator:dev
          args: [--webhook]
          ports:
            - {name: webhook, containerPort: 9443}
          readinessProbe:
            tcpSocket: {port: webhook}
          volumeMounts:
            - {name: certificate, mountPath: /tmp/k8s-webhook-server/serving-certs, readOnly: true}
      volumes:
        - name: certificate
          secret: {secretName: database-webhook}
---
apiVersion: v1
kind: Service
metadata:
  name: database-webhook
  namespace: default
spec:
  selector: {app: database-operator}
  ports:
    - {port: 443, targetPort: webhook}
---
apiVersion: cert-manager.io/v1
kind: Issuer
metadata:
  name: self-signed
  namespace: default
spec:
  selfSigned: {}
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: database-webhook
  namespace: default
spec:
  secretName: database-webhook
  dnsNames: [database-webhook.default.svc]
  issuerRef: {kind: Issuer, name: self-signed}
---
apiVersion: admissionregistration.k8s.io/v1
kind: MutatingWebhookConfiguration
metadata:
  name: database-operator
  annotations:
    cert-manager.io/inject-ca-from: default/database-webhook
webhooks:
  - name: defaults.databases.example.com
    admissionReviewVersions: [v1]
    sideEffects: None
    timeoutSeconds: 30
    clientConfig:
      service: {name: database-webhook, namespace: default}
    rules:
      - {apiGroups: [example.com], apiVersions: [v1], resources: [databases], operations: [CREATE, UPDATE]}
