# Scrapes the cluster of `mk up` with its default numbers of processes and its default state folder.
global:
  scrape_interval: 15s
  evaluation_interval: 15s

rule_files: [rules.yaml]

scrape_configs:
  # The store and the API servers are asked often, so that a frozen control plane is named within ten seconds.
  - job_name: etcd
    scrape_interval: 2s
    static_configs:
      - targets: ["127.0.0.1:2381", "127.0.0.1:2391", "127.0.0.1:2401"]
  - job_name: apiserver
    scrape_interval: 2s
    scheme: https
    tls_config: &monitoring
      ca_file: /var/lib/mk/pki/ca.crt
      cert_file: /var/lib/mk/pki/monitoring.crt
      key_file: /var/lib/mk/pki/monitoring.key
    static_configs:
      - targets: ["10.89.0.1:6444", "10.89.0.1:6445"]
  - job_name: kubelet
    scheme: https
    tls_config: *monitoring
    static_configs: &kubelets
      - targets: ["10.89.0.11:10250", "10.89.0.12:10250", "10.89.0.13:10250"]
  - job_name: cadvisor
    metrics_path: /metrics/cadvisor
    scheme: https
    tls_config: *monitoring
    static_configs: *kubelets
  - job_name: kubelet-resource
    metrics_path: /metrics/resource
    scheme: https
    tls_config: *monitoring
    static_configs: *kubelets
  - job_name: kubelet-probes
    metrics_path: /metrics/probes
    scheme: https
    tls_config: *monitoring
    static_configs: *kubelets
  - job_name: kube-proxy
    static_configs:
      - targets: ["10.89.0.11:10249", "10.89.0.12:10249", "10.89.0.13:10249"]

  # These listen on the loopback address only, with self-signed certificates.
  - job_name: kube-scheduler
    scheme: https
    tls_config: &self-signed
      insecure_skip_verify: true
    static_configs:
      - targets: ["127.0.0.1:10259", "127.0.0.1:10269"]
  - job_name: kube-controller-manager
    scheme: https
    tls_config: *self-signed
    static_configs:
      - targets: ["127.0.0.1:10257", "127.0.0.1:10267"]
  - job_name: cloud-controller-manager
    scheme: https
    tls_config: *self-signed
    static_configs:
      - targets: ["127.0.0.1:10258"]
