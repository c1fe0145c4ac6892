# Who may call whom. Everything else is dropped.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {name: closed, namespace: shop}
spec: {podSelector: {}, policyTypes: [Ingress]}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {name: frontend, namespace: shop}
spec: {podSelector: {matchLabels: {app: frontend}}, ingress: [{ports: [{port: 8080}]}]}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {name: behind-frontend, namespace: shop}
spec:
  podSelector: {matchExpressions: [{key: app, operator: In, values: [catalog, checkout, orders]}]}
  ingress: [{from: [{podSelector: {matchExpressions: [{key: app, operator: In, values: [frontend, backup]}]}}]}]
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {name: behind-catalog, namespace: shop}
spec:
  podSelector: {matchExpressions: [{key: app, operator: In, values: [cache, prices]}]}
  ingress: [{from: [{podSelector: {matchExpressions: [{key: app, operator: In, values: [catalog, checkout]}]}}]}]
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {name: payments, namespace: shop}
spec:
  podSelector: {matchExpressions: [{key: app, operator: In, values: [payments]}]}
  ingress: [{from: [{podSelector: {matchExpressions: [{key: app, operator: In, values: [checkout]}]}}]}]
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {name: queue, namespace: shop}
spec:
  podSelector: {matchExpressions: [{key: app, operator: In, values: [queue]}]}
  ingress: [{from: [{podSelector: {matchExpressions: [{key: app, operator: In, values: [checkout, worker]}]}}]}]
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {name: database, namespace: shop}
spec:
  podSelector: {matchExpressions: [{key: app, operator: In, values: [database]}]}
  ingress: [{from: [{podSelector: {matchExpressions: [{key: app, operator: In, values: [orders, worker]}]}}]}]
