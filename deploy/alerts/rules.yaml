# The checks of `mk doctor` as alerts. README.md says where the metrics come from.
groups:
  - name: frozen
    interval: 1s
    rules:
      # The members of an election are without a leader for up to two seconds.
      - alert: ControlPlaneFrozen
        expr: (sum(etcd_server_has_leader{job="etcd"}) or vector(0)) <= count(up{job="etcd"}) / 2
        for: 3s
        labels: { severity: critical, cause: quorum }
        annotations:
          summary: The store has no quorum. Pods and their traffic continue, but nothing can be deployed, scaled or rolled back.
          fix: mk doctor
      - alert: ControlPlaneFrozen
        expr: max(mk_store_disk_full{job="etcd"}) == 1 or max(etcd_mvcc_db_total_size_in_bytes / etcd_server_quota_backend_bytes) >= 1
        labels: { severity: critical, cause: space }
        annotations:
          summary: The store is out of space and refuses writes. Reads, pods and their traffic continue.
          fix: mk store compact && mk store defrag && mk store alarms disarm
      - alert: ControlPlaneFrozen
        expr: max(apiserver_storage_reachable{job="apiserver"}) == 0
        for: 3s
        labels: { severity: critical, cause: connection }
        annotations:
          summary: No API server can use the store. Reads from their caches, pods and their traffic continue.
          fix: mk doctor
      - alert: KubeAPIDown
        expr: max(up{job="apiserver"}) == 0
        for: 3s
        labels: { severity: critical }
        annotations:
          summary: No API server responds. Pods and their traffic continue, but nothing can be read or changed.
          fix: mk up

  - name: control-plane
    rules:
      - alert: TargetDown
        expr: up{job=~"etcd|apiserver|kube-scheduler|kube-controller-manager|cloud-controller-manager|kubelet|kube-proxy"} == 0
        for: 30s
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.job }} at {{ $labels.instance }} does not respond."
          fix: mk up
      - alert: ControlPlaneWithoutLeader
        expr: max by (job) (leader_election_master_status) == 0
        for: 30s
        labels: { severity: critical }
        annotations:
          summary: No {{ $labels.job }} holds the Lease. A standby should have taken over within 15 seconds.
          fix: mk doctor
      - alert: etcdSingleMember
        expr: count(up{job="etcd"}) == 1
        labels: { severity: warning }
        annotations:
          summary: The store has a single member. If its disk is lost, the cluster is lost. With machines, join two more with --control-plane.
          fix: mk up --stores 3
      - alert: ControlPlaneWithoutStandby
        expr: sum by (job) (up{job=~"apiserver|kube-scheduler|kube-controller-manager"}) == 1
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: Only one {{ $labels.job }} runs. Nothing takes over when it fails.
          fix: mk up --apiservers 2 --schedulers 2 --controller-managers 2
      - alert: KubeAPIErrorsHigh
        expr: sum(rate(apiserver_request_total{code=~"5.."}[5m])) / sum(rate(apiserver_request_total[5m])) > 0.05
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: "{{ $value | humanizePercentage }} of the requests to the API fail."
          fix: mk doctor
      # Go writes the bound of 30 days as 2.592e+06.
      - alert: KubeClientCertificateExpiration
        expr: sum(increase(apiserver_client_certificate_expiration_seconds_bucket{le=~"2592000(.0)?|2.592e.06"}[5m])) > 0
        labels: { severity: warning }
        annotations:
          summary: A client of the API uses a certificate that expires within 30 days.
          fix: mk certs renew
      - alert: ProcessNearFDLimit
        expr: process_open_fds / process_max_fds > 0.8
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.job }} at {{ $labels.instance }} uses {{ $value | humanizePercentage }} of the files that it may open."
          fix: ulimit -n 65536 && mk down && mk up

  - name: data
    rules:
      # A backup is due every 6 hours.
      - alert: etcdBackupNotProven
        expr: time() - max(mk_store_backup_last_proven_timestamp_seconds) > 7 * 3600
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: No backup has been restored successfully for 7 hours.
          fix: mk store backups; mk store drill
      - alert: etcdBackupUploadsFail
        expr: increase(mk_store_backup_upload_failures_total[10m]) > 3
        labels: { severity: warning }
        annotations:
          summary: Backups do not reach their bucket, so they would be lost with the machines.
          fix: mk store backups
      - alert: etcdDiskLowSpace
        expr: 1 - mk_store_disk_free_bytes / mk_store_disk_size_bytes >= 0.7
        labels: { severity: warning }
        annotations:
          summary: The disk of {{ $labels.instance }} is {{ $value | humanizePercentage }} full. When it is full, the store refuses writes.
          fix: mk store compact && mk store defrag, and remove other files
      - alert: etcdDatabaseQuotaLowSpace
        expr: etcd_mvcc_db_total_size_in_bytes / etcd_server_quota_backend_bytes >= 0.7
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} uses {{ $value | humanizePercentage }} of its quota. At 100%, the store refuses writes."
          fix: mk store compact && mk store defrag
      - alert: etcdHighFsyncDurations
        expr: histogram_quantile(0.99, rate(etcd_disk_wal_fsync_duration_seconds_bucket[1m])) > 0.1
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: One in a hundred writes of {{ $labels.instance }} to its log takes {{ $value | humanizeDuration }} or longer.
          fix: mk heal, or move the state folder to a faster disk

  # These need kube-state-metrics.
  - name: workloads
    rules:
      - alert: ControlPlaneNodeNotTainted
        expr: |
          kube_node_role{role="control-plane"}
            unless on (node) kube_node_spec_taint{key="node-role.kubernetes.io/control-plane", effect=~"NoSchedule|NoExecute"}
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: Any pod can be scheduled to the control-plane node {{ $labels.node }}.
          fix: kubectl taint node {{ $labels.node }} node-role.kubernetes.io/control-plane:NoSchedule
      - alert: WorkloadOnControlPlaneNode
        expr: |
          count by (node) (kube_pod_info{namespace!="kube-system", created_by_kind!~"DaemonSet|Node"})
            and on (node) kube_node_role{role="control-plane"}
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: Workloads run on the control-plane node {{ $labels.node }}.
          fix: kubectl drain {{ $labels.node }} --ignore-daemonsets
      - alert: PodNotRunning
        expr: |
          count by (namespace, pod) (
            kube_pod_status_phase{phase="Pending"} == 1
              or kube_pod_container_status_waiting_reason{reason!~"ContainerCreating|PodInitializing"} == 1)
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: The pod {{ $labels.namespace }}/{{ $labels.pod }} is crashing or cannot start.
          fix: kubectl describe pod {{ $labels.pod }} -n {{ $labels.namespace }}
      - alert: PodWithoutRequests
        expr: |
          count by (namespace) (
            kube_pod_status_phase{namespace!="kube-system", phase=~"Pending|Running"} == 1
              unless on (namespace, pod) (
                kube_pod_container_resource_requests{resource="cpu"}
                  and on (namespace, pod) kube_pod_container_resource_requests{resource="memory"}))
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: Pods in {{ $labels.namespace }} do not request CPU and memory.
          fix: kubectl set resources deployment NAME -n {{ $labels.namespace }} --requests=cpu=100m,memory=64Mi
      - alert: EverythingInOneNamespace
        expr: |
          count by (namespace) (kube_deployment_spec_replicas{namespace!="kube-system"}) >= 3
            and on () count(count by (namespace) (kube_deployment_spec_replicas{namespace!="kube-system"})) == 1
        for: 5m
        labels: { severity: info }
        annotations:
          summary: All Deployments are in the namespace {{ $labels.namespace }}, where they share permissions and quotas.
          fix: kubectl create namespace NAME for each application
      - alert: DeploymentWithFixedReplicas
        expr: |
          kube_deployment_spec_replicas{namespace!="kube-system"} > 0
            unless on (namespace, deployment) label_replace(
              kube_horizontalpodautoscaler_info{scaletargetref_kind="Deployment"}, "deployment", "$1", "scaletargetref_name", "(.*)")
        for: 5m
        labels: { severity: info }
        annotations:
          summary: The replicas of {{ $labels.namespace }}/{{ $labels.deployment }} do not follow its load.
          fix: mk autoscale deployment {{ $labels.deployment }} -n {{ $labels.namespace }} --cpu=70% --max=10

  # No component has a metric for these. They need `mk doctor -o prometheus`.
  - name: doctor
    rules:
      - alert: WebhookUnreachable
        expr: mk_doctor_findings{check="WebhookUnreachable"} > 0
        labels: { severity: critical }
        annotations: { summary: Requests fail because a webhook is unreachable., fix: mk doctor }
      - alert: PodStuckTerminating
        expr: mk_doctor_findings{check="PodStuckTerminating"} > 0
        labels: { severity: warning }
        annotations: { summary: Pods still exist long after their grace period., fix: mk doctor }
      - alert: NamespaceStuckTerminating
        expr: mk_doctor_findings{check="NamespaceStuckTerminating"} > 0
        labels: { severity: warning }
        annotations: { summary: The deletion of a namespace does not finish., fix: mk doctor }
      - alert: ControlPlaneCPULimited
        expr: mk_doctor_findings{check="ControlPlaneCPULimited"} > 0
        labels: { severity: warning }
        annotations: { summary: The control plane has CPU limits., fix: mk doctor }
      - alert: DefaultAccountIsAdmin
        expr: mk_doctor_findings{check="DefaultAccountIsAdmin"} > 0
        labels: { severity: warning }
        annotations: { summary: A default service account is bound to cluster-admin., fix: mk doctor }
      - alert: etcdBackupPlaceShared
        expr: mk_doctor_findings{check="etcdBackupPlaceShared"} > 0
        labels: { severity: info }
        annotations: { summary: Another cluster has backups in the same folder or bucket., fix: mk doctor }
      - alert: PasswordInConfigMap
        expr: mk_doctor_findings{check="PasswordInConfigMap"} > 0
        labels: { severity: warning }
        annotations: { summary: A ConfigMap seems to contain a password., fix: mk doctor }
      - alert: SecretsNotEncrypted
        expr: mk_doctor_findings{check="SecretsNotEncrypted"} > 0
        labels: { severity: warning }
        annotations: { summary: Secrets are not encrypted in the store., fix: mk doctor }
      - alert: MachineNotFit
        expr: mk_doctor_findings{check="MachineNotFit"} > 0
        labels: { severity: warning }
        annotations: { summary: "The machine's networks, firewall, disk or programs get in the way of the cluster.", fix: mk doctor }
      - alert: KernelFeatureMissing
        expr: mk_doctor_findings{check="KernelFeatureMissing"} > 0
        labels: { severity: critical }
        annotations: { summary: The kernel lacks a feature that pods need., fix: mk doctor }
      - alert: MachineLimitTooLow
        expr: mk_doctor_findings{check="MachineLimitTooLow"} > 0
        labels: { severity: warning }
        annotations: { summary: A limit of the machine is too low for a cluster., fix: mk doctor }
      - alert: MachineDiskSick
        expr: mk_doctor_findings{check="MachineDiskSick"} > 0
        labels: { severity: critical }
        annotations: { summary: A machine cannot write to its disk., fix: mk doctor }
      - alert: ControlPlanePathBroken
        expr: mk_doctor_findings{check="ControlPlanePathBroken"} > 0
        labels: { severity: critical }
        annotations: { summary: "Two of the cluster's processes cannot reach each other.", fix: mk doctor }
      - alert: NodePathBroken
        expr: mk_doctor_findings{check="NodePathBroken"} > 0
        labels: { severity: critical }
        annotations: { summary: "The pods of two local nodes cannot reach each other.", fix: mk doctor }
      - alert: DefaultRouteLost
        expr: mk_doctor_findings{check="DefaultRouteLost"} > 0
        labels: { severity: critical }
        annotations: { summary: "A machine has lost its default route.", fix: mk doctor }
      - alert: MachineLinkDown
        expr: mk_doctor_findings{check="MachineLinkDown"} > 0
        labels: { severity: critical }
        annotations: { summary: "A machine's network device is down.", fix: mk doctor }
      - alert: MachineMountMissing
        expr: mk_doctor_findings{check="MachineMountMissing"} > 0
        labels: { severity: critical }
        annotations: { summary: "A disk with the cluster's files is not mounted.", fix: mk doctor }
      - alert: PodBroken
        expr: mk_doctor_findings{check="PodBroken"} > 0
        labels: { severity: critical }
        annotations: { summary: "A pod has lost its link or a volume, or a process of it is stopped.", fix: mk doctor }
      - alert: ServiceWithoutPods
        expr: mk_doctor_findings{check="ServiceWithoutPods"} > 0
        labels: { severity: critical }
        annotations: { summary: "A published Service has no pods.", fix: mk doctor }
      - alert: MachineServiceStopped
        expr: mk_doctor_findings{check="MachineServiceStopped"} > 0
        labels: { severity: warning }
        annotations: { summary: A signal has stopped a service of a machine., fix: mk doctor }
      - alert: MachineUnitFailed
        expr: mk_doctor_findings{check="MachineUnitFailed"} > 0
        labels: { severity: warning }
        annotations: { summary: A service or a mount of a machine has failed., fix: mk doctor }
      - alert: NewPodsDoNotStart
        expr: mk_doctor_findings{check="NewPodsDoNotStart"} > 0
        labels: { severity: critical }
        annotations: { summary: A new pod does not start on a node., fix: mk doctor }
      - alert: ContainerRestarting
        expr: mk_doctor_findings{check="ContainerRestarting"} > 0
        labels: { severity: warning }
        annotations: { summary: A container keeps ending., fix: mk doctor }
      - alert: WarningRepeats
        expr: mk_doctor_findings{check="WarningRepeats"} > 0
        labels: { severity: warning }
        annotations: { summary: A warning event repeats., fix: mk doctor }
      - alert: LimitReached
        expr: mk_doctor_findings{check="LimitReached"} > 0
        labels: { severity: warning }
        annotations: { summary: A limit of MiniKube has acted., fix: mk doctor }
      - alert: MachineDown
        expr: mk_doctor_findings{check="MachineDown"} > 0
        labels: { severity: critical }
        annotations: { summary: A machine of the cluster or its agent does not respond., fix: mk doctor }
      - alert: MachineNotReady
        expr: mk_doctor_findings{check="MachineNotReady"} > 0
        labels: { severity: warning }
        annotations: { summary: The node of a machine is not Ready., fix: mk doctor }
      - alert: PodNetworkBroken
        expr: mk_doctor_findings{check="PodNetworkBroken"} > 0
        labels: { severity: critical }
        annotations: { summary: Packets between the pods of two machines are lost., fix: mk doctor }
      - alert: MachineClockSkew
        expr: mk_doctor_findings{check="MachineClockSkew"} > 0
        labels: { severity: warning }
        annotations: { summary: The clocks of the machines differ., fix: mk doctor }
      - alert: MachineVersionSkew
        expr: mk_doctor_findings{check="MachineVersionSkew"} > 0
        labels: { severity: warning }
        annotations: { summary: The machines run different versions., fix: mk doctor }
      - alert: etcdEvenMembers
        expr: mk_doctor_findings{check="etcdEvenMembers"} > 0
        labels: { severity: warning }
        annotations: { summary: The store has an even number of members., fix: mk doctor }
      - alert: MachineAddressLost
        expr: mk_doctor_findings{check="MachineAddressLost"} > 0
        labels: { severity: critical }
        annotations: { summary: This machine no longer has its address., fix: mk doctor }
      - alert: ClockOutsideCertificates
        expr: mk_doctor_findings{check="ClockOutsideCertificates"} > 0
        labels: { severity: critical }
        annotations: { summary: The clock is outside the validity of the certificates., fix: mk doctor }
      - alert: MachineRemoved
        expr: mk_doctor_findings{check="MachineRemoved"} > 0
        labels: { severity: critical }
        annotations: { summary: A machine was removed from the cluster or its store., fix: mk doctor }
      - alert: JoinUnfinished
        expr: mk_doctor_findings{check="JoinUnfinished"} > 0
        labels: { severity: warning }
        annotations: { summary: The join of a machine has not finished., fix: mk doctor }
      - alert: CertificateDamaged
        expr: mk_doctor_findings{check="CertificateDamaged"} > 0
        labels: { severity: critical }
        annotations: { summary: A certificate or key cannot be read., fix: mk doctor }
      - alert: etcdMemberDamaged
        expr: mk_doctor_findings{check="etcdMemberDamaged"} > 0
        labels: { severity: critical }
        annotations: { summary: The data of a store member is damaged or lost., fix: mk doctor }
      - alert: ServicesUnreachable
        expr: mk_doctor_findings{check="ServicesUnreachable"} > 0
        labels: { severity: critical }
        annotations: { summary: Services do not answer on a node., fix: mk doctor }
      - alert: AddonDown
        expr: mk_doctor_findings{check="AddonDown"} > 0
        labels: { severity: critical }
        annotations: { summary: An add-on is not healthy., fix: mk doctor }
      - alert: NamesDoNotResolve
        expr: mk_doctor_findings{check="NamesDoNotResolve"} > 0
        labels: { severity: critical }
        annotations: { summary: Names do not resolve on a node., fix: mk doctor }
      - alert: MetricsMissing
        expr: mk_doctor_findings{check="MetricsMissing"} > 0
        labels: { severity: warning }
        annotations: { summary: The metrics API does not answer for a node., fix: mk doctor }
      - alert: IngressNotServed
        expr: mk_doctor_findings{check="IngressNotServed"} > 0
        labels: { severity: critical }
        annotations: { summary: An Ingress is not served., fix: mk doctor }
      - alert: AddressUnreachable
        expr: mk_doctor_findings{check="AddressUnreachable"} > 0
        labels: { severity: critical }
        annotations: { summary: A published address does not answer., fix: mk doctor }
      - alert: HostPortHidesProgram
        expr: mk_doctor_findings{check="HostPortHidesProgram"} > 0
        labels: { severity: warning }
        annotations: { summary: A host port hides a program of its machine., fix: mk doctor }
      - alert: NodeRefusesPods
        expr: mk_doctor_findings{check="NodeRefusesPods"} > 0
        labels: { severity: critical }
        annotations: { summary: A node evicts or refuses pods., fix: mk doctor }
      - alert: NodeDeleted
        expr: mk_doctor_findings{check="NodeDeleted"} > 0
        labels: { severity: critical }
        annotations: { summary: A node runs without its Node., fix: mk doctor }
      - alert: NoUpstreamAnswers
        expr: mk_doctor_findings{check="NoUpstreamAnswers"} > 0
        labels: { severity: warning }
        annotations: { summary: Names outside the cluster do not resolve., fix: mk doctor }
      - alert: MachinePackagesChanged
        expr: mk_doctor_findings{check="MachinePackagesChanged"} > 0
        labels: { severity: warning }
        annotations: { summary: A program that the cluster needs was removed or replaced., fix: mk doctor }
      - alert: VolumeFolderMismatch
        expr: mk_doctor_findings{check="VolumeFolderMismatch"} > 0
        labels: { severity: warning }
        annotations: { summary: The volumes do not match the folders on the nodes., fix: mk doctor }
