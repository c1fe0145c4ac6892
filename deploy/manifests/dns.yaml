# The DNS server of the cluster, src/Addons/Dns. The kubelet gives the address of this Service to pods.
apiVersion: v1
kind: ServiceAccount
metadata: {name: mk-dns, namespace: kube-system}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: {name: "system:mk-dns"}
rules:
- {apiGroups: [""], resources: [nodes, services], verbs: [list, watch]}
- {apiGroups: [discovery.k8s.io], resources: [endpointslices], verbs: [list, watch]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: {name: "system:mk-dns"}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: "system:mk-dns"}
subjects:
- {kind: ServiceAccount, name: mk-dns, namespace: kube-system}
---
# The servers copy the last valid data of coredns-custom here, for pods that start while it is invalid.
apiVersion: v1
kind: ConfigMap
metadata: {name: mk-dns-accepted, namespace: kube-system}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {name: "system:mk-dns", namespace: kube-system}
rules:
- {apiGroups: [""], resources: [configmaps], resourceNames: [coredns-custom], verbs: [list, watch]}
- {apiGroups: [""], resources: [configmaps], resourceNames: [mk-dns-accepted], verbs: [get, update]}
- {apiGroups: [""], resources: [events], verbs: [create, patch]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {name: "system:mk-dns", namespace: kube-system}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: "system:mk-dns"}
subjects:
- {kind: ServiceAccount, name: mk-dns, namespace: kube-system}
---
apiVersion: v1
kind: Service
metadata:
  name: kube-dns
  namespace: kube-system
  labels: {k8s-app: kube-dns, kubernetes.io/cluster-service: "true", kubernetes.io/name: CoreDNS}
  annotations: {prometheus.io/port: "9153", prometheus.io/scrape: "true"}
spec:
  clusterIP: $(CLUSTER_DNS)
  selector: {k8s-app: kube-dns}
  ports:
  - {name: dns, port: 53, protocol: UDP, targetPort: 53}
  - {name: dns-tcp, port: 53, protocol: TCP, targetPort: 53}
  - {name: metrics, port: 9153, protocol: TCP, targetPort: 9153}
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: mk-dns
  namespace: kube-system
  labels: {k8s-app: kube-dns}
spec:
  replicas: 2
  strategy: {rollingUpdate: {maxUnavailable: 1}}
  selector:
    matchLabels: {k8s-app: kube-dns}
  template:
    metadata:
      labels: {k8s-app: kube-dns}
    spec:
      serviceAccountName: mk-dns
      priorityClassName: system-cluster-critical
      dnsPolicy: Default
      tolerations:
      - {key: CriticalAddonsOnly, operator: Exists}
      - {key: node-role.kubernetes.io/control-plane, effect: NoSchedule}
      topologySpreadConstraints:
      - maxSkew: 1
        topologyKey: kubernetes.io/hostname
        whenUnsatisfiable: ScheduleAnyway
        labelSelector: {matchLabels: {k8s-app: kube-dns}}
      containers:
      - name: dns
        image: $(IMAGE)
        command: [mk-dns, --cluster-domain=cluster.local]
        env:
        - {name: MK_DNS_MULTI_TENANT, value: "$(MULTI_TENANT)"}
        - {name: SSL_CERT_FILE, value: /etc/ssl/certs/ca-certificates.crt}
        ports:
        - {name: dns, containerPort: 53, protocol: UDP}
        - {name: dns-tcp, containerPort: 53, protocol: TCP}
        - {name: metrics, containerPort: 9153, protocol: TCP}
        startupProbe: {httpGet: {path: /readyz, port: 8080}, periodSeconds: 1, failureThreshold: 300}
        readinessProbe: {httpGet: {path: /readyz, port: 8080}, timeoutSeconds: 5}
        livenessProbe: {httpGet: {path: /livez, port: 8080}, timeoutSeconds: 5, periodSeconds: 30}
        # Requests are sent here for a moment after the pod has left the Service.
        lifecycle: {preStop: {sleep: {seconds: 3}}}
        resources:
          requests: {cpu: 100m, memory: 70Mi}
          limits: {memory: 170Mi}
        securityContext:
          allowPrivilegeEscalation: false
          readOnlyRootFilesystem: true
          capabilities: {add: [NET_BIND_SERVICE], drop: [ALL]}
        volumeMounts:
        - {name: dotnet, mountPath: /usr/share/dotnet, readOnly: true}
        - {name: authorities, mountPath: /etc/ssl/certs, readOnly: true}
      volumes:
      - {name: dotnet, hostPath: {path: $(DOTNET_ROOT), type: Directory}}
      # For name servers with `tls://`.
      - {name: authorities, hostPath: {path: /etc/ssl/certs, type: DirectoryOrCreate}}
