# Ingress and Gateway API, src/Addons/Gateway. Nothing here runs a pod: the controller manager creates a DaemonSet and Services from the
# PodTemplate while an object asks for the add-on.
apiVersion: v1
kind: ServiceAccount
metadata: {name: mk-gateway, namespace: kube-system}
---
# Every node has a token of this account, so the role does not cover Secrets. The controller manager grants those that are used, by name.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: {name: "system:mk-gateway"}
rules:
- {apiGroups: [""], resources: [namespaces, nodes, services], verbs: [list, watch]}
- {apiGroups: [""], resources: [events], verbs: [create, patch]}
- {apiGroups: [discovery.k8s.io], resources: [endpointslices], verbs: [list, watch]}
- {apiGroups: [networking.k8s.io], resources: [ingressclasses, ingresses], verbs: [list, watch]}
- {apiGroups: [networking.k8s.io], resources: [ingresses/status], verbs: [update]}
- apiGroups: [gateway.networking.k8s.io]
  resources:
    [backendtlspolicies, gatewayclasses, gateways, listenersets, referencegrants, grpcroutes, httproutes, tcproutes, tlsroutes, udproutes]
  verbs: [list, watch]
- apiGroups: [gateway.networking.k8s.io]
  resources:
    [backendtlspolicies/status, gatewayclasses/status, gateways/status, listenersets/status,
     grpcroutes/status, httproutes/status, tcproutes/status, tlsroutes/status, udproutes/status]
  verbs: [update]
- apiGroups: [apiextensions.k8s.io]
  resources: [customresourcedefinitions]
  resourceNames:
  - backendtlspolicies.gateway.networking.k8s.io
  - gatewayclasses.gateway.networking.k8s.io
  - gateways.gateway.networking.k8s.io
  - grpcroutes.gateway.networking.k8s.io
  - httproutes.gateway.networking.k8s.io
  - listenersets.gateway.networking.k8s.io
  - referencegrants.gateway.networking.k8s.io
  - tcproutes.gateway.networking.k8s.io
  - tlsroutes.gateway.networking.k8s.io
  - udproutes.gateway.networking.k8s.io
  verbs: [list, watch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: {name: "system:mk-gateway"}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: "system:mk-gateway"}
subjects: [{kind: ServiceAccount, name: mk-gateway, namespace: kube-system}]
---
# The pod that holds this Lease writes the statuses. It is created here, because a permission to create Leases cannot be limited to a name.
apiVersion: coordination.k8s.io/v1
kind: Lease
metadata: {name: mk-gateway, namespace: kube-system}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {name: "system:mk-gateway", namespace: kube-system}
rules:
- {apiGroups: [coordination.k8s.io], resources: [leases], resourceNames: [mk-gateway], verbs: [get, update, watch]}
- {apiGroups: [""], resources: [configmaps], resourceNames: [mk-gateway], verbs: [list, watch]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {name: "system:mk-gateway", namespace: kube-system}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: "system:mk-gateway"}
subjects: [{kind: ServiceAccount, name: mk-gateway, namespace: kube-system}]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: {name: "system:controller:gateway-addon-controller"}
rules:
- {apiGroups: [networking.k8s.io], resources: [ingresses/status], verbs: [update]}
- apiGroups: [gateway.networking.k8s.io]
  resources:
    [backendtlspolicies/status, gatewayclasses/status, gateways/status, listenersets/status,
     grpcroutes/status, httproutes/status, tcproutes/status, tlsroutes/status, udproutes/status]
  verbs: [update]
- {apiGroups: [rbac.authorization.k8s.io], resources: [roles, rolebindings], verbs: [create]}
- apiGroups: [rbac.authorization.k8s.io]
  resources: [roles, rolebindings]
  resourceNames: [mk-gateway-certificates]
  verbs: [delete, update]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: {name: "system:controller:gateway-addon-controller"}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: "system:controller:gateway-addon-controller"}
subjects: [{apiGroup: rbac.authorization.k8s.io, kind: User, name: "system:kube-controller-manager"}]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {name: "system:controller:gateway-addon-controller", namespace: kube-system}
rules:
- {apiGroups: [""], resources: [services], verbs: [create, delete, update]}
- {apiGroups: [apps], resources: [daemonsets], verbs: [create]}
- {apiGroups: [apps], resources: [daemonsets], resourceNames: [mk-gateway], verbs: [delete, update]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {name: "system:controller:gateway-addon-controller", namespace: kube-system}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: "system:controller:gateway-addon-controller"}
subjects: [{apiGroup: rbac.authorization.k8s.io, kind: User, name: "system:kube-controller-manager"}]
---
# It is not marked as the default, so that another class can be. Until then, it also serves Ingresses without a class.
apiVersion: networking.k8s.io/v1
kind: IngressClass
metadata: {name: mk}
spec: {controller: mk.dev/gateway}
---
# The gateway starts with the first Ingress, when the nodes may be full. It then waits for room instead of taking a user's pod away.
apiVersion: scheduling.k8s.io/v1
kind: PriorityClass
metadata: {name: mk-gateway}
value: 1000000000
preemptionPolicy: Never
description: The highest priority that is not reserved for the system, without preemption.
---
apiVersion: v1
kind: PodTemplate
metadata:
  name: mk-gateway
  namespace: kube-system
  annotations: {gateway.mk.dev/exposure: $(EXPOSURE)}
template:
  metadata:
    labels: {app: mk-gateway}
    annotations: {prometheus.io/scrape: "true", prometheus.io/port: "10254"}
  spec:
    serviceAccountName: mk-gateway
    priorityClassName: mk-gateway
    tolerations: [{operator: Exists}]
    containers:
    - name: gateway
      image: $(IMAGE)
      command: [mk-gateway]
      env:
      # Collecting garbage less often saves CPU time for each request.
      - {name: DOTNET_GCgen0size, value: "800000"} # hexadecimal: 8 MiB
      - {name: SSL_CERT_FILE, value: /etc/ssl/certs/ca-certificates.crt}
      startupProbe: {httpGet: {path: /readyz, port: 10254}, periodSeconds: 1, failureThreshold: 300}
      readinessProbe: {httpGet: {path: /readyz, port: 10254}, timeoutSeconds: 5}
      livenessProbe: {httpGet: {path: /livez, port: 10254}, timeoutSeconds: 5, periodSeconds: 30}
      # Requests are sent here for a moment after the pod has left the Service.
      lifecycle: {preStop: {sleep: {seconds: 3}}}
      resources:
        requests: {cpu: 50m, memory: 70Mi}
        limits: {memory: 512Mi}
      securityContext:
        allowPrivilegeEscalation: false
        readOnlyRootFilesystem: true
        runAsNonRoot: true
        runAsUser: 1000
        capabilities: {drop: [ALL]}
      volumeMounts:
      - {name: dotnet, mountPath: /usr/share/dotnet, readOnly: true}
      - {name: authorities, mountPath: /etc/ssl/certs, readOnly: true}
    volumes:
    - {name: dotnet, hostPath: {path: $(DOTNET_ROOT), type: Directory}}
    # For a BackendTLSPolicy with `wellKnownCACertificates: System`.
    - {name: authorities, hostPath: {path: /etc/ssl/certs, type: DirectoryOrCreate}}
