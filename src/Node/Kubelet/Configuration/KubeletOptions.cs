using MiniKube.Machinery.Hosting.Features;
using MiniKube.Machinery.Hosting.Options;
using MiniKube.Machinery.Hosting.Tracing;

namespace MiniKube.Node.Kubelet.Configuration;

/// <summary>The command line. Options that a KubeletConfiguration file can also set are null unless they are given.</summary>
public sealed record KubeletOptions
{
    [FlagGroup]
    public LoggingFlags Logging { get; init; } = new();

    [FlagGroup]
    public GateFlags Gates { get; init; } = new();

    [FlagGroup]
    public TracingFlags Tracing { get; init; } = new();

    [FlagGroup]
    public CredentialProviderFlags CredentialProviders { get; init; } = new();

    [FlagGroup]
    public ResourceFlags Resources { get; init; } = new();

    [FlagGroup]
    public HardeningFlags Hardening { get; init; } = new();

    [FlagGroup]
    public PodFlags Pods { get; init; } = new();

    /// <summary>The field <c>tracing</c> of the file, which has no flag.</summary>
    public TraceExport? TraceExport { get; init; }

    [Flag("kubeconfig", "Path to a kubeconfig file, which says how to connect to the API server.")]
    public string Kubeconfig { get; init; } = "";

    [Flag("config", "Path to a KubeletConfiguration file. Command-line flags override it.")]
    public string? Config { get; init; }

    [Flag("default-flags", "The names of flags that are only defaults, so that the file of --config overrides them.")]
    public string[] DefaultFlags { get; init; } = [];

    [Flag("hostname-override", "The name of the node. The default is the host name.")]
    public string? HostnameOverride { get; init; }

    [Flag("node-ip", "The IP addresses of the node, the primary one first. The default is that of the default route, or of an interface.")]
    public string[] NodeIp { get; init; } = [];

    [Flag("node-external-ip", "The addresses at which clients outside the cluster reach the node, which it reports as ExternalIP.")]
    public string[] NodeExternalIp { get; init; } = [];

    [Flag("container-runtime-endpoint", "The endpoint of the container runtime: a Unix socket.")]
    public string? RuntimeEndpoint { get; init; }

    [Flag("multi-tenant",
        "Apply the limits that keep tenants apart: each namespace gets only a share of the node's memory, disk, processes and time.")]
    public bool MultiTenant { get; init; }

    [Flag("registry-config-dir",
        "containerd's certs.d directory. If set, the kubelet downloads and verifies images itself, so that tenants cannot use each "
        + "other's layers. It implies --repair-images.")]
    public string? RegistryConfigDir { get; init; }

    [Flag("registry-mirrors-dir",
        "containerd's certs.d directory. If set, each mirror in it gets the credentials that the node has for the mirror's host.")]
    public string? RegistryMirrorsDir { get; init; }

    [Flag("repair-images",
        "Check images before their first use, and repair what a power cut has damaged. Requires containerd with overlayfs.")]
    public bool RepairImages { get; init; }

    [Flag("cni-conf-file", "The file that containerd generates from its conf_template. If set, the kubelet updates the pod CIDRs in it.")]
    public string? CniConfFile { get; init; }

    [Flag("root-dir", "Directory for the files of the kubelet, such as volumes.")]
    public string RootDir { get; init; } = KubeletSettings.DefaultRoot;

    [Flag("pod-logs-dir", "Directory for the logs of pods. The default is /var/log/pods, or a directory in --root-dir if that is set.")]
    public string? PodLogsDir { get; init; }

    [Flag("standard-paths", "Give pods and CSI drivers this node's directories when they name /var/lib/kubelet, /var/log/pods or "
        + "/var/log/containers, and the directory of --cni-conf-file when they name /etc/cni/net.d.")]
    public bool StandardPaths { get; init; }

    [Flag("cni-bin-dir", "Directory of the runtime's CNI plugins. Pods get it when they name /opt/cni/bin.")]
    public string? CniBinDir { get; init; }

    [Flag("register-node", "Register the node with the API server. The default is true.")]
    public bool? RegisterNode { get; init; }

    [Flag("node-labels", "Labels to add when registering the node: key=value,…")]
    public string[] NodeLabels { get; init; } = [];

    [Flag("register-with-taints", "Taints to add when registering the node: key=value:effect,…")]
    public string[] RegisterWithTaints { get; init; } = [];

    [Flag("tls-cert-file", "File with the certificate for HTTPS. A self-signed certificate is generated if none is given.")]
    public string? TlsCertFile { get; init; }

    [Flag("tls-private-key-file", "File with the private key of --tls-cert-file.")]
    public string? TlsKeyFile { get; init; }

    [Flag("rotate-certificates", "Request a new client certificate from the API server when the current one is about to expire.")]
    public bool? RotateCertificates { get; init; }

    [Flag("rotate-server-certificates",
        "Request the serving certificate from the API server, and a new one when it is about to expire. Somebody has to approve each request.")]
    public bool? RotateServerCertificates { get; init; }

    [Flag("cert-dir", "Directory of the certificates that the kubelet requests. The default is pki in --root-dir.")]
    public string? CertDir { get; init; }

    [Flag("bootstrap-kubeconfig",
        "Path to a kubeconfig file for getting a client certificate if the file of --kubeconfig is missing or its certificate has expired. "
        + "That file is then written.")]
    public string? BootstrapKubeconfig { get; init; }

    [Flag("client-ca-file",
        "File with the CAs for client certificates. CN=kube-apiserver-kubelet-client, O=system:masters and O=kubeadm:cluster-admins "
        + "may do everything. Other users are authorized by the API server.")]
    public string? ClientCaFile { get; init; }

    [Flag("address", "The IP address on which to serve. The default is 0.0.0.0.")]
    public string? Address { get; init; }

    [Flag("port", "The port on which to serve.")]
    public int? Port { get; init; }

    [Flag("healthz-bind-address", "The IP address of the healthz endpoint. The default is 127.0.0.1.")]
    public string? HealthzAddress { get; init; }

    [Flag("healthz-port", "The port of the healthz endpoint, without TLS. The default is 10248, and 0 disables it.")]
    public int? HealthzPort { get; init; }

    [Flag("cluster-dns", "DNS servers of pods with dnsPolicy ClusterFirst.")]
    public string[]? ClusterDns { get; init; }

    [Flag("cluster-domain", "Domain of the cluster, which containers search.")]
    public string? ClusterDomain { get; init; }

    [Flag("resolv-conf", "Resolver configuration file for pods with dnsPolicy Default. The default is /etc/resolv.conf.")]
    public string? ResolvConf { get; init; }

    [Flag("max-pods", "Number of pods that can run on this node. 0 stands for the default, 110.")]
    public int? MaxPods { get; init; }

    [Flag("pod-max-pids",
        "Number of processes and threads that a pod can have. The default, -1, is 1/16 of what all pods can have, but at least 4096, "
        + "or 1024 if the node has few.")]
    public int? PodMaxPids { get; init; }

    [Flag("nodes-on-machine", "Number of nodes that share this machine's kernel. Their pods get equal shares of its process IDs.")]
    public int NodesOnMachine { get; init; } = 1;

    [Flag("node-status-update-frequency", "How often the status of the node is computed.")]
    public TimeSpan? NodeStatusUpdateFrequency { get; init; }

    [Flag("pod-manifest-path", "Directory with the manifests of static pods, or a single manifest.")]
    public string? PodManifestPath { get; init; }

    [Flag("cgroup-driver",
        "Driver that the kubelet uses to manipulate cgroups: cgroupfs or systemd. A runtime that reports its driver overrides this.")]
    public string? CgroupDriver { get; init; }

    [Flag("cgroup-root", "The root cgroup of pods.")]
    public string? CgroupRoot { get; init; }

    [Flag("capacity", "The capacity of the node, if it is less than that of the machine: cpu=2,memory=4Gi")]
    public string? Capacity { get; init; }

    [Flag("userns-id-range",
        "IDs for pods with hostUsers: false, as first:count. The default is the range of kubelet in /etc/subuid, or all above 65535.")]
    public string? UserNamespaceIds { get; init; }

    [Flag("eviction-hard", "Thresholds below which the node is under pressure: memory.available<100Mi,… 0% and 100% turn a signal off.")]
    public string[]? EvictionHard { get; init; }

    [Flag("container-log-max-size", "The size at which the log of a container is rotated.")]
    public string? ContainerLogMaxSize { get; init; }

    [Flag("container-log-max-files", "The number of log files that are kept for a container.")]
    public int? ContainerLogMaxFiles { get; init; }

    [Flag("shutdown-grace-period", "How long pods have to end when the node shuts down. SIGPWR also begins a shutdown.")]
    public TimeSpan? ShutdownGracePeriod { get; init; }

    [Flag("shutdown-grace-period-critical-pods", "The part of --shutdown-grace-period that is reserved for critical pods.")]
    public TimeSpan? ShutdownGracePeriodCriticalPods { get; init; }
}
