# promtool test rules deploy/alerts/*.test.yaml
# Each test compares all alerts that fire with a list, so a rule that fires without cause fails it too.
rule_files: [rules.yaml]
evaluation_interval: 1m
tests:
  - name: of each pair of processes, the first is in order and the second is not
    interval: 30s
    input_series:
      - { series: 'up{job="etcd", instance="1"}', values: 1x12 }
      - { series: 'etcd_server_has_leader{job="etcd", instance="1"}', values: 1x12 }
      - { series: 'up{job="apiserver", instance="1"}', values: 1x12 }
      - { series: 'up{job="apiserver", instance="2"}', values: 1x12 }
      - { series: 'up{job="kube-scheduler", instance="1"}', values: 1x12 }
      - { series: 'up{job="kube-scheduler", instance="2"}', values: 0x12 }
      - { series: 'leader_election_master_status{job="kube-controller-manager", instance="1"}', values: 1x12 }
      - { series: 'leader_election_master_status{job="kube-controller-manager", instance="2"}', values: 0x12 }
      - { series: 'leader_election_master_status{job="kube-scheduler", instance="1"}', values: 0x12 }
      - { series: 'apiserver_storage_reachable{job="apiserver", instance="1"}', values: 0x12 }
      - { series: 'apiserver_request_total{code="200"}', values: 0+90x12 }
      - { series: 'apiserver_request_total{code="503"}', values: 0+10x12 }
      - { series: 'apiserver_client_certificate_expiration_seconds_bucket{le="2.592e+06"}', values: 0+1x12 }
      - { series: 'process_open_fds{instance="1"}', values: 70x12 }
      - { series: 'process_open_fds{instance="2"}', values: 90x12 }
      - { series: 'process_max_fds{instance="1"}', values: 100x12 }
      - { series: 'process_max_fds{instance="2"}', values: 100x12 }
      - { series: 'mk_store_backup_last_proven_timestamp_seconds{instance="1"}', values: -30000x12 }
      - { series: 'mk_store_disk_full{job="etcd", instance="2"}', values: 1x12 }
      - { series: 'mk_store_disk_free_bytes{instance="1"}', values: 31x12 }
      - { series: 'mk_store_disk_free_bytes{instance="2"}', values: 29x12 }
      - { series: 'mk_store_disk_size_bytes{instance="1"}', values: 100x12 }
      - { series: 'mk_store_disk_size_bytes{instance="2"}', values: 100x12 }
      - { series: 'etcd_mvcc_db_total_size_in_bytes{instance="1"}', values: 69x12 }
      - { series: 'etcd_mvcc_db_total_size_in_bytes{instance="2"}', values: 71x12 }
      - { series: 'etcd_server_quota_backend_bytes{instance="1"}', values: 100x12 }
      - { series: 'etcd_server_quota_backend_bytes{instance="2"}', values: 100x12 }
      - { series: 'etcd_disk_wal_fsync_duration_seconds_bucket{instance="1", le="0.064"}', values: 0+100x12 }
      - { series: 'etcd_disk_wal_fsync_duration_seconds_bucket{instance="1", le="+Inf"}', values: 0+100x12 }
      - { series: 'etcd_disk_wal_fsync_duration_seconds_bucket{instance="2", le="0.128"}', values: 0+90x12 }
      - { series: 'etcd_disk_wal_fsync_duration_seconds_bucket{instance="2", le="+Inf"}', values: 0+100x12 }
    promql_expr_test:
      - expr: &firing count by (alertname, cause) (ALERTS{alertstate="firing"})
        eval_time: 5m
        exp_samples:
          - { labels: '{alertname="ControlPlaneFrozen", cause="space"}', value: 1 }
          - { labels: '{alertname="ControlPlaneFrozen", cause="connection"}', value: 1 }
          - { labels: '{alertname="TargetDown"}', value: 1 }
          - { labels: '{alertname="ControlPlaneWithoutLeader"}', value: 1 }
          - { labels: '{alertname="etcdSingleMember"}', value: 1 }
          - { labels: '{alertname="ControlPlaneWithoutStandby"}', value: 1 }
          - { labels: '{alertname="KubeAPIErrorsHigh"}', value: 1 }
          - { labels: '{alertname="KubeClientCertificateExpiration"}', value: 1 }
          - { labels: '{alertname="ProcessNearFDLimit"}', value: 1 }
          - { labels: '{alertname="etcdBackupNotProven"}', value: 1 }
          - { labels: '{alertname="etcdDiskLowSpace"}', value: 1 }
          - { labels: '{alertname="etcdDatabaseQuotaLowSpace"}', value: 1 }
          - { labels: '{alertname="etcdHighFsyncDurations"}', value: 1 }

  - name: objects and findings; one of each kind is not in order
    interval: 5m
    input_series:
      - { series: 'kube_node_role{node="a", role="control-plane"}', values: 1 1 }
      - { series: 'kube_node_role{node="b", role="control-plane"}', values: 1 1 }
      - { series: 'kube_node_spec_taint{node="a", key="node-role.kubernetes.io/control-plane", effect="NoSchedule"}', values: 1 1 }
      - { series: 'kube_pod_info{node="a", namespace="logs", created_by_kind="DaemonSet"}', values: 1 1 }
      - { series: 'kube_pod_info{node="b", namespace="shop", created_by_kind="ReplicaSet"}', values: 1 1 }
      - { series: 'kube_pod_info{node="c", namespace="shop", created_by_kind="ReplicaSet"}', values: 1 1 }
      - { series: 'kube_pod_status_phase{namespace="shop", pod="a", phase="Running"}', values: 1 1 }
      - { series: 'kube_pod_status_phase{namespace="logs", pod="a", phase="Running"}', values: 1 1 }
      - { series: 'kube_pod_container_status_waiting_reason{namespace="shop", pod="a", reason="ContainerCreating"}', values: 1 1 }
      - { series: 'kube_pod_container_status_waiting_reason{namespace="logs", pod="a", reason="CrashLoopBackOff"}', values: 1 1 }
      - { series: 'kube_pod_container_resource_requests{namespace="shop", pod="a", resource="cpu"}', values: 1 1 }
      - { series: 'kube_pod_container_resource_requests{namespace="shop", pod="a", resource="memory"}', values: 1 1 }
      - { series: 'kube_pod_container_resource_requests{namespace="logs", pod="a", resource="cpu"}', values: 1 1 }
      - { series: 'kube_deployment_spec_replicas{namespace="shop", deployment="a"}', values: 2 2 }
      - { series: 'kube_deployment_spec_replicas{namespace="shop", deployment="b"}', values: 2 2 }
      - { series: 'kube_deployment_spec_replicas{namespace="shop", deployment="c"}', values: 0 0 }
      - { series: 'kube_horizontalpodautoscaler_info{namespace="shop", scaletargetref_kind="Deployment", scaletargetref_name="a"}', values: 1 1 }
      - { series: 'mk_doctor_findings{check="ControlPlaneCPULimited"}', values: 0 1 }
      - { series: 'mk_doctor_findings{check="DefaultAccountIsAdmin"}', values: 0 1 }
      - { series: 'mk_doctor_findings{check="PasswordInConfigMap"}', values: 0 1 }
      - { series: 'mk_doctor_findings{check="SecretsNotEncrypted"}', values: 0 1 }
      - { series: 'mk_doctor_findings{check="MachineNotFit"}', values: 0 1 }
      - { series: 'mk_doctor_findings{check="KernelFeatureMissing"}', values: 0 1 }
      - { series: 'mk_doctor_findings{check="MachineLimitTooLow"}', values: 0 1 }
    promql_expr_test:
      - { expr: *firing, eval_time: 1m, exp_samples: [] }
      - expr: *firing
        eval_time: 5m
        exp_samples:
          - { labels: '{alertname="ControlPlaneNodeNotTainted"}', value: 1 }
          - { labels: '{alertname="WorkloadOnControlPlaneNode"}', value: 1 }
          - { labels: '{alertname="PodNotRunning"}', value: 1 }
          - { labels: '{alertname="PodWithoutRequests"}', value: 1 }
          - { labels: '{alertname="EverythingInOneNamespace"}', value: 1 }
          - { labels: '{alertname="DeploymentWithFixedReplicas"}', value: 1 }
          - { labels: '{alertname="ControlPlaneCPULimited"}', value: 1 }
          - { labels: '{alertname="DefaultAccountIsAdmin"}', value: 1 }
          - { labels: '{alertname="PasswordInConfigMap"}', value: 1 }
          - { labels: '{alertname="SecretsNotEncrypted"}', value: 1 }
          - { labels: '{alertname="MachineNotFit"}', value: 1 }
          - { labels: '{alertname="KernelFeatureMissing"}', value: 1 }
          - { labels: '{alertname="MachineLimitTooLow"}', value: 1 }
