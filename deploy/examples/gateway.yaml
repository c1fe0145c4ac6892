# The servers of web.yaml behind a Gateway. Install the definitions of Gateway API first: see docs/operate/ingress.md.
apiVersion: gateway.networking.k8s.io/v1
kind: GatewayClass
metadata: {name: mk}
spec: {controllerName: mk.dev/gateway}
---
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: main}
spec:
  gatewayClassName: mk
  listeners:
  - {name: http, port: 80, protocol: HTTP}
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: web}
spec:
  parentRefs: [{name: main}]
  rules:
  - matches: [{path: {value: /old}}]
    filters:
    - {type: RequestRedirect, requestRedirect: {statusCode: 301, path: {type: ReplaceFullPath, replaceFullPath: /}}}
  - filters:
    - {type: ResponseHeaderModifier, responseHeaderModifier: {set: [{name: Cache-Control, value: no-store}]}}
    backendRefs: [{name: web, port: 80}]
