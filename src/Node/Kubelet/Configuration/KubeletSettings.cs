using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Hosting.Features;
using MiniKube.Machinery.Hosting.Options;
using MiniKube.Machinery.Hosting.Tracing;
using MiniKube.Node.Kubelet.Containers;
using MiniKube.Node.Kubelet.Eviction;
using MiniKube.Node.Kubelet.Images.Credentials;
using MiniKube.Node.Kubelet.Model;
using MiniKube.Node.Kubelet.Resources;

namespace MiniKube.Node.Kubelet.Configuration;

/// <summary>The settings in force: flags over file over defaults, checked. Immutable.</summary>
public sealed record KubeletSettings
{
    public const string DefaultRoot = StandardPaths.Kubelet;

    private const string DefaultResolvConf = "/etc/resolv.conf";

    public required string NodeName { get; init; }

    public required string Kubeconfig { get; init; }

    /// <summary>Null if no spans are exported.</summary>
    public TraceExport? TraceExport { get; init; }

    public required string RuntimeEndpoint { get; init; }

    /// <summary>Null if the runtime pulls images.</summary>
    public string? RegistryConfigDir { get; init; }

    /// <summary>containerd's <c>certs.d</c> directory; null if the runtime's mirrors are not known.</summary>
    public string? RegistryMirrorsDir { get => RegistryConfigDir ?? field; init; }

    public bool RepairsImages { get => field || RegistryConfigDir is not null; init; }

    /// <summary>Whether the limits apply that ration the node between namespaces.</summary>
    public bool MultiTenant { get; init; }

    internal IReadOnlyList<ProviderConfig> CredentialProviders { get; init; } = [];

    public string? CniConfFile { get; init; }

    /// <summary>Absolute. Links are not resolved, because the containers of CSI drivers share the directory under this path.</summary>
    public required string RootDir { get; init; }

    public required string LogRoot { get; init; }

    public bool HasStandardPaths { get; init; }

    public string? CniBinDir { get; init; }

    public required string CgroupRoot { get; init; }

    public CgroupDriver CgroupDriver { get; init; }

    public IReadOnlyList<string> NodeAddresses { get; init; } = [];

    public IReadOnlyList<string> ExternalAddresses { get; init; } = [];

    public bool RegisterNode { get; init; }

    public IReadOnlyDictionary<string, string> Labels { get; init; } = new Dictionary<string, string>();

    public IReadOnlyList<Taint> Taints { get; init; } = [];

    public string? TlsCertFile { get; init; }

    public string? TlsKeyFile { get; init; }

    public string? ClientCaFile { get; init; }

    public string CertDirectory { get; init; } = DefaultRoot + "/pki";

    public string? BootstrapKubeconfig { get; init; }

    /// <summary>Whether the client certificate is renewed before it expires.</summary>
    public bool RotateCertificates { get; init; }

    /// <summary>Whether the serving certificate is requested from the API server.</summary>
    public bool ServerTlsBootstrap { get; init; }

    public string Address { get; init; } = "0.0.0.0";

    public int Port { get; init; }

    public string HealthzAddress { get; init; } = "127.0.0.1";

    public int HealthzPort { get; init; }

    public IReadOnlyList<string> ClusterDns { get; init; } = [];

    public string ClusterDomain { get; init; } = "cluster.local";

    public string ResolvConf { get; init; } = DefaultResolvConf;

    public int MaxPods { get; init; }

    /// <summary>How many processes and threads a pod can have; null for a share of what the machine can have.</summary>
    public long? PodMaxPids { get; init; }

    public int NodesOnMachine { get; init; } = 1;

    public TimeSpan StatusFrequency { get; init; }

    public string? StaticPodPath { get; init; }

    /// <summary>Resources that the node claims to have, instead of what the machine shows.</summary>
    public IReadOnlyDictionary<string, Quantity> Capacity { get; init; } = new Dictionary<string, Quantity>();

    public HostIdRange UserNamespaceIds { get; init; } = HostIdRange.Default;

    public EvictionThresholds Thresholds { get; init; } = EvictionThresholds.Default;

    public EvictionPolicy Eviction { get; init; } = new();

    public ImagePolicy Images { get; init; } = new();

    public Reservations Reserved { get; init; } = Reservations.None;

    public HardeningSettings Hardening { get; init; } = new();

    public PodSettings Pods { get; init; } = new();

    /// <summary>The values of <c>--feature-gates</c>, after those of the file.</summary>
    public GateFlags Gates { get; init; } = new();

    public long LogMaxBytes { get; init; }

    public int LogMaxFiles { get; init; }

    /// <summary>How long pods have to end when the node shuts down.</summary>
    public TimeSpan ShutdownGrace { get; init; }

    /// <summary>The last part of that time, which belongs to critical pods.</summary>
    public TimeSpan ShutdownCriticalGrace { get; init; }

    /// <exception cref="FlagException">A value that no kubelet takes; the message is what the user sees.</exception>
    public static KubeletSettings From(KubeletOptions flags, string machineName)
    {
        if (flags.Kubeconfig.Length == 0) throw new FlagException("--kubeconfig is required");
        var settings = Of(WithFile(flags), machineName);
        SecureServingFlags.CheckPair(settings.TlsCertFile, settings.TlsKeyFile);
        if (settings.Hardening.ProtectsKernelDefaults) KernelDefaults.Require();
        if (settings.ResolvConf is not ("" or DefaultResolvConf) && !File.Exists(settings.ResolvConf))
            throw new FlagException($"--resolv-conf: {settings.ResolvConf} does not exist");
        if (settings.Pods.ShutdownPeriods.Count > 0 && settings.ShutdownGrace > TimeSpan.Zero)
            throw new FlagException(
                "invalid configuration: Cannot specify both shutdownGracePeriodByPodPriority and shutdownGracePeriod at the same time");
        return settings.ShutdownCriticalGrace <= settings.ShutdownGrace && settings.ShutdownCriticalGrace >= TimeSpan.Zero
            ? settings
            : throw new FlagException("shutdownGracePeriodCriticalPods must be between 0 and shutdownGracePeriod");
    }

    public KubeletPaths ToPaths()
    {
        List<(string Standard, string? Own)> folders = [(StandardPaths.CniPrograms, CniBinDir)];
        if (HasStandardPaths)
            folders.AddRange((StandardPaths.Kubelet, RootDir), (StandardPaths.PodLogs, LogRoot),
                (StandardPaths.ContainerLogs, new KubeletPaths(RootDir, LogRoot).ContainerLogs),
                (StandardPaths.CniConfiguration, Path.GetDirectoryName(CniConfFile)));
        var given = folders.Where(f => !string.IsNullOrEmpty(f.Own))
            .Select(f => (f.Standard, Path.TrimEndingDirectorySeparator(Path.GetFullPath(f.Own!))));
        return new KubeletPaths(RootDir, LogRoot) { Standard = new([.. given]) };
    }

    private static KubeletSettings Of(KubeletOptions flags, string machineName)
    {
        var root = flags.RootDir.Length > 0 ? Path.TrimEndingDirectorySeparator(Path.GetFullPath(flags.RootDir))
            : throw new FlagException("--root-dir must not be empty");
        return new KubeletSettings
        {
            NodeName = (flags.HostnameOverride is { Length: > 0 } name ? name : machineName).ToLowerInvariant(),
            Kubeconfig = flags.Kubeconfig,
            TraceExport = flags.TraceExport,
            RootDir = root,
            RuntimeEndpoint = flags.RuntimeEndpoint ?? "unix:///run/containerd/containerd.sock",
            RegistryConfigDir = flags.RegistryConfigDir is "" ? null : flags.RegistryConfigDir,
            RegistryMirrorsDir = flags.RegistryMirrorsDir is "" ? null : flags.RegistryMirrorsDir,
            RepairsImages = flags.RepairImages,
            MultiTenant = flags.MultiTenant,
            CredentialProviders = flags.CredentialProviders.Load(),
            CniConfFile = flags.CniConfFile,
            CniBinDir = flags.CniBinDir,
            HasStandardPaths = flags.StandardPaths,
            LogRoot = flags.PodLogsDir ?? (root == DefaultRoot ? StandardPaths.PodLogs : Path.Combine(root, "logs")),
            CgroupRoot = flags.CgroupRoot ?? "/",
            CgroupDriver = NodeFlags.Driver(flags.CgroupDriver, flags.CgroupRoot ?? "/"),
            NodeAddresses = [.. flags.NodeIp.Select(EndpointRules.Canonical)],
            ExternalAddresses = [.. flags.NodeExternalIp.Select(text => System.Net.IPAddress.TryParse(text, out _)
                ? EndpointRules.Canonical(text)
                : throw new FlagException($"invalid argument \"{text}\" for \"--node-external-ip\" flag: must be an IP address"))],
            RegisterNode = flags.RegisterNode ?? true,
            Labels = NodeFlags.Labels(flags.NodeLabels),
            Taints = NodeFlags.Taints(flags.RegisterWithTaints),
            TlsCertFile = flags.TlsCertFile,
            TlsKeyFile = flags.TlsKeyFile,
            ClientCaFile = flags.ClientCaFile,
            CertDirectory = flags.CertDir ?? Path.Combine(root, "pki"),
            BootstrapKubeconfig = flags.BootstrapKubeconfig,
            RotateCertificates = flags.RotateCertificates ?? false,
            ServerTlsBootstrap = flags.RotateServerCertificates ?? false,
            Address = flags.Address ?? "0.0.0.0",
            Port = flags.Port ?? 10250,
            HealthzAddress = flags.HealthzAddress ?? "127.0.0.1",
            HealthzPort = flags.HealthzPort ?? 10248,
            ClusterDns = flags.ClusterDns ?? [],
            ClusterDomain = flags.ClusterDomain ?? "cluster.local",
            ResolvConf = flags.ResolvConf ?? DefaultResolvConf,
            MaxPods = Positive("max-pods", flags.MaxPods, 110),
            PodMaxPids = flags.PodMaxPids is > 0 and var pids ? pids : null,
            NodesOnMachine = flags.NodesOnMachine > 0 ? flags.NodesOnMachine
                : throw new FlagException("--nodes-on-machine must be positive"),
            StatusFrequency = Positive("node-status-update-frequency", flags.NodeStatusUpdateFrequency, TimeSpan.FromSeconds(10)),
            StaticPodPath = flags.PodManifestPath,
            Capacity = NodeFlags.Capacity(flags.Capacity),
            UserNamespaceIds = HostIds(flags.UserNamespaceIds),
            Thresholds = EvictionThresholds.Parse(flags.EvictionHard),
            Eviction = flags.Resources.ToEvictionPolicy(),
            Images = flags.Resources.ToImagePolicy(),
            Reserved = flags.Resources.ToReservations(),
            Hardening = flags.Hardening.ToSettings(),
            Pods = flags.Pods.ToSettings(),
            Gates = flags.Gates,
            LogMaxBytes = NodeFlags.Bytes("container-log-max-size", flags.ContainerLogMaxSize ?? "10Mi"),
            LogMaxFiles = flags.ContainerLogMaxFiles ?? 5,
            ShutdownGrace = flags.ShutdownGracePeriod ?? TimeSpan.Zero,
            ShutdownCriticalGrace = flags.ShutdownGracePeriodCriticalPods ?? TimeSpan.Zero,
        };
    }

    /// <summary>As in a KubeletConfiguration, zero stands for the default.</summary>
    private static T Positive<T>(string flag, T? value, T fallback)
        where T : struct, IComparable<T> => value.GetValueOrDefault().CompareTo(default) switch
        {
            > 0 => value.GetValueOrDefault(),
            0 => fallback,
            _ => throw new FlagException($"--{flag} must not be negative"),
        };

    private static HostIdRange HostIds(string? flag)
    {
        static string[] Lines(string file) => File.Exists(file) ? File.ReadAllLines(file) : [];
        return flag is null
            ? HostIdRange.FromSubordinateIds(Lines("/etc/subuid"), Lines("/etc/subgid"))
            : HostIdRange.Parse(flag, "--userns-id-range");
    }

    private static KubeletOptions WithFile(KubeletOptions flags)
    {
        if (string.IsNullOrEmpty(flags.Config)) return flags;
        try
        {
            return new KubeletConfiguration(File.ReadAllText(flags.Config)).Complete(flags);
        }
        catch (Exception e) when (e is FormatException or IOException)
        {
            throw new FlagException($"failed to load kubelet config file {flags.Config}: {e.Message}");
        }
    }
}
