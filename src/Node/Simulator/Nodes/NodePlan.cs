using MiniKube.Machinery.Api.Types.Coordination;
using MiniKube.Machinery.Hosting.Release;
using MiniKube.Node.Simulator.Behaviors;
using MiniKube.Node.Simulator.Configuration;
using MiniKube.Node.Simulator.Devices;
using MiniKube.Node.Simulator.Pods;

namespace MiniKube.Node.Simulator.Nodes;

/// <summary>What a simulated node reports about itself.</summary>
internal sealed class NodePlan(SimulatorOptions options)
{
    public const string LeaseNamespace = "kube-node-lease";

    private const string Version = $"{KubernetesVersion.Release}.0", Linux = "linux", Architecture = "amd64";

    private static readonly NodeCondition[] Healthy =
    [
        Condition("MemoryPressure", "False", "KubeletHasSufficientMemory", "kubelet has sufficient memory available"),
        Condition("DiskPressure", "False", "KubeletHasNoDiskPressure", "kubelet has no disk pressure"),
        Condition("PIDPressure", "False", "KubeletHasSufficientPID", "kubelet has sufficient PID available"),
        Condition("Ready", "True", "KubeletReady", "kubelet is posting ready status"),
    ];

    private static readonly string[] DefaultCapacity =
        ["cpu=32", "memory=128Gi", "pods=110", "ephemeral-storage=1Ti", "hugepages-1Gi=0", "hugepages-2Mi=0"];

    /// <summary>The scheduler and the API server allow these features only on nodes that declare them. The list must be sorted.</summary>
    private static readonly string[] Features =
        ["InPlacePodLevelResourcesVerticalScaling", "InPlacePodVerticalScalingInitContainers", "RestartAllContainersOnContainerExits"];

    private readonly Dictionary<string, Quantity> _capacity = options.Capacity.Reverse().Concat(DefaultCapacity)
        .Select(text => SimulatorOptions.Resource(text)!.Value).DistinctBy(r => r.Name).ToDictionary(StringComparer.Ordinal);

    private readonly SimulatedGpus? _gpus = SimulatedGpus.Parse(options.Gpus);

    public static bool IsDead(KubeNode node) => node.Annotations.GetValueOrDefault(SimulatorKeys.Dead) == "true";

    /// <summary>The annotations that are not valid, and have no effect.</summary>
    public IEnumerable<string> Problems(KubeNode node) => node.Annotations
        .Where(a => a.Key.StartsWith(SimulatorKeys.Prefix, StringComparison.Ordinal))
        .Where(a => !IsKnown(a.Key) || a.Value is not ("true" or "false"))
        .Select(a => IsKnown(a.Key) ? $"{a.Key}: \"{a.Value}\" must be \"true\" or \"false\""
            : _gpus is null ? $"{a.Key} is unknown; a node without GPUs accepts only \"dead\""
            : $"{a.Key} is unknown; this node accepts \"dead\", and \"failed.gpu-0\" to \"failed.gpu-{_gpus.Count - 1}\"");

    public NodeGpus? GpusOf(KubeNode node) => NodeGpus.Of(node, _gpus);

    public static Lease Renewed(Lease? lease, KubeNode node, DateTimeOffset now) => new()
    {
        Metadata = (lease?.Metadata ?? new ObjectMeta { Namespace = LeaseNamespace, Name = node.Name }) with
        {
            OwnerReferences = [new OwnerReference { ApiVersion = "v1", Kind = "Node", Name = node.Name, Uid = node.Uid }],
        },
        Spec = new LeaseSpec { HolderIdentity = node.Name, LeaseDurationSeconds = 40, RenewTime = new MicroTime(now) },
    };

    /// <summary>The Node with which a node registers.</summary>
    public KubeNode New(string name, string address, IReadOnlyList<string> podCidrs, DateTimeOffset now) => Reported(new KubeNode
    {
        Metadata = new ObjectMeta
        {
            Name = name,
            Annotations = new Dictionary<string, string>(options.NodeAnnotations, StringComparer.Ordinal)
            {
                ["volumes.kubernetes.io/controller-managed-attach-detach"] = "true",
            },
        },
        Spec = podCidrs.Count > 0 ? new NodeSpec { PodCIDR = podCidrs[0], PodCIDRs = podCidrs } : new NodeSpec(),
    }, address, now);

    /// <summary>The Node after a report. Labels, resources and conditions that others have added are kept.</summary>
    public KubeNode Reported(KubeNode node, string address, DateTimeOffset now)
    {
        var status = node.Status ?? new NodeStatus();
        var capacity = Union(status.Capacity, _capacity);
        var reported = node with
        {
            Metadata = node.Metadata! with { Labels = Union(node.Labels, Labels(node.Name)) },
            Status = status with
            {
                Capacity = capacity,
                Allocatable = capacity,
                Conditions = Conditions(status.Conditions ?? [], now),
                Addresses = node.InternalIPs.Any()
                    ? status.Addresses
                    : [new() { Type = "InternalIP", Address = address }, new() { Type = "Hostname", Address = node.Name }],
                DaemonEndpoints = new NodeDaemonEndpoints { KubeletEndpoint = new DaemonEndpoint { Port = 10250 } },
                NodeInfo = status.NodeInfo is { KubeletVersion.Length: > 0 } info ? info : Info(),
                DeclaredFeatures = Features,
            },
        };
        return GpuPlan.Reported(reported, GpusOf(node));
    }

    private bool IsKnown(string annotation) =>
        annotation == SimulatorKeys.Dead || Enumerable.Range(0, _gpus?.Count ?? 0).Select(SimulatorKeys.FailedGpu).Contains(annotation);

    private Dictionary<string, string> Labels(string name) => new(StringComparer.Ordinal)
    {
        [WellKnownLabels.Hostname] = name[..Math.Min(name.Length, 63)].TrimEnd('-', '.'),
        [WellKnownLabels.OperatingSystem] = Linux,
        [WellKnownLabels.Architecture] = Architecture,
        ["beta.kubernetes.io/os"] = Linux,
        ["beta.kubernetes.io/arch"] = Architecture,
        [SimulatorKeys.Pool] = options.Pool,
    };

    /// <summary>The Lease is the heartbeat, so the times of a condition change only with the condition.</summary>
    private static NodeCondition[] Conditions(IReadOnlyList<NodeCondition> before, DateTimeOffset now) =>
    [
        .. before.Where(c => Array.TrueForAll(Healthy, own => own.Type != c.Type)),
        .. Healthy.Select(own => before.FirstOrDefault(c => c.Type == own.Type && c.Status == own.Status)
            ?? own with { LastHeartbeatTime = now, LastTransitionTime = now }),
    ];

    private static NodeCondition Condition(string type, string status, string reason, string message) =>
        new() { Type = type, Status = status, Reason = reason, Message = message };

    private static NodeSystemInfo Info() => new()
    {
        MachineID = Guid.NewGuid().ToString("N"),
        SystemUUID = Guid.NewGuid().ToString(),
        BootID = Guid.NewGuid().ToString(),
        KernelVersion = "6.12.0",
        OsImage = "MiniKube simulated node",
        ContainerRuntimeVersion = $"{SimulatedContainer.RuntimeName}://{Version}",
        KubeletVersion = "v" + Version,
        OperatingSystem = Linux,
        Architecture = Architecture,
    };

    private static Dictionary<string, T> Union<T>(IReadOnlyDictionary<string, T>? first, Dictionary<string, T> defaults) =>
        first?.UnionBy(defaults, pair => pair.Key).ToDictionary(StringComparer.Ordinal) ?? defaults;
}
