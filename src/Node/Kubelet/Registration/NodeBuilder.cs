using MiniKube.Node.Kubelet.Configuration;
using MiniKube.Node.Kubelet.Eviction;
using MiniKube.Node.Kubelet.Model;

namespace MiniKube.Node.Kubelet.Registration;

/// <summary>Makes the Node object from settings and facts. Pure.</summary>
public static class NodeBuilder
{
    /// <summary>The release whose behaviour this kubelet has.</summary>
    public const string Version = "v1.36.0";

    public static IReadOnlyDictionary<string, Quantity> Capacity(KubeletSettings settings, MachineFacts facts)
    {
        var capacity = new Dictionary<string, Quantity>(StringComparer.Ordinal)
        {
            ["cpu"] = Amount.FromUnits(facts.Cpus),
            ["memory"] = Amount.FromBytes(facts.MemoryBytes),
            ["pods"] = Amount.FromUnits(settings.MaxPods),
            ["ephemeral-storage"] = Amount.FromBytes(facts.DiskBytes),
            ["hugepages-1Gi"] = Amount.FromUnits(0),
            ["hugepages-2Mi"] = Amount.FromUnits(0),
        };
        foreach (var (name, quantity) in facts.HugePages.AsResources()) capacity[name] = quantity;
        foreach (var (name, quantity) in settings.Capacity) capacity[name] = quantity;
        return capacity;
    }

    /// <summary>Capacity without the eviction thresholds and huge pages. What <c>--capacity</c> sets is allocatable in full.</summary>
    public static IReadOnlyDictionary<string, Quantity> Allocatable(KubeletSettings settings, MachineFacts facts)
    {
        var allocatable = new Dictionary<string, Quantity>(Capacity(settings, facts), StringComparer.Ordinal);
        Reserve("memory", facts.MemoryBytes, settings.Thresholds.Memory, facts.HugePages.Bytes.Values.Sum());
        Reserve("ephemeral-storage", facts.DiskBytes, settings.Thresholds.NodeDisk);
        return allocatable;

        void Reserve(string resource, long total, Threshold threshold, long setAside = 0)
        {
            if (!settings.Capacity.ContainsKey(resource))
                allocatable[resource] = Amount.FromBytes(Math.Max(0, total - setAside - threshold.Of(total)));
        }
    }

    /// <summary>The changes to <c>allocatable</c> for the extended resources that an administrator has set in <c>capacity</c>. Null removes
    /// one.</summary>
    public static IEnumerable<(string Name, string? Amount)> ExtendedChanges(KubeletSettings settings, NodeStatus? status)
    {
        var (capacity, allocatable) = (Extended(status?.Capacity), Extended(status?.Allocatable));
        return capacity.Keys.Union(allocatable.Keys).Select(name => (Name: name, Amount: capacity.GetValueOrDefault(name)))
            .Where(wanted => wanted.Amount != allocatable.GetValueOrDefault(wanted.Name));

        Dictionary<string, string> Extended(IReadOnlyDictionary<string, Quantity>? amounts) =>
            amounts?.Where(a => PodResources.IsExtended(a.Key) && !settings.Capacity.ContainsKey(a.Key))
                .ToDictionary(a => a.Key, a => a.Value.Text) ?? [];
    }

    /// <summary>Whether the status has these numbers.</summary>
    public static bool Shows(NodeStatus status, DeviceCount devices) => Amount.Units(status.Capacity, devices.Resource) == devices.Capacity
        && Amount.Units(status.Allocatable, devices.Resource) == devices.Healthy;

    public static KubeNode Build(KubeletSettings settings, MachineFacts facts) => new()
    {
        ApiVersion = "v1",
        Kind = "Node",
        Metadata = new ObjectMeta
        {
            Name = settings.NodeName,
            Labels = DefaultLabels(settings, facts).UnionBy(settings.Labels, l => l.Key).ToDictionary(StringComparer.Ordinal),
            Annotations = new Dictionary<string, string> { ["volumes.kubernetes.io/controller-managed-attach-detach"] = "true" },
        },
        Spec = new NodeSpec { Taints = settings.Taints.Count > 0 ? settings.Taints : null },
    };

    /// <summary>The labels that the kubelet restores whenever it starts.</summary>
    public static Dictionary<string, string> DefaultLabels(KubeletSettings settings, MachineFacts facts) => new(StringComparer.Ordinal)
    {
        [WellKnownLabels.Hostname] = settings.NodeName,
        [WellKnownLabels.OperatingSystem] = "linux",
        [WellKnownLabels.Architecture] = facts.Architecture,
        ["beta.kubernetes.io/os"] = "linux",
        ["beta.kubernetes.io/arch"] = facts.Architecture,
    };

    public static IReadOnlyList<NodeAddress> Addresses(KubeletSettings settings) =>
        [.. settings.NodeAddresses.Select(a => new NodeAddress { Type = "InternalIP", Address = a }),
            new NodeAddress { Type = "Hostname", Address = settings.NodeName }];

    public static NodeStatus Status(
        KubeletSettings settings, MachineFacts facts, string runtimeVersion, IReadOnlyList<NodeCondition> conditions,
        IReadOnlyList<ContainerImage> images) =>
            new()
            {
                Capacity = Capacity(settings, facts),
                Allocatable = Allocatable(settings, facts),
                Conditions = conditions,
                Addresses = Addresses(settings),
                DaemonEndpoints = new NodeDaemonEndpoints { KubeletEndpoint = new DaemonEndpoint { Port = settings.Port } },
                NodeInfo = new NodeSystemInfo
                {
                    MachineID = facts.MachineId,
                    SystemUUID = facts.SystemUuid,
                    BootID = facts.BootId,
                    KernelVersion = facts.KernelVersion,
                    OsImage = facts.OsImage,
                    ContainerRuntimeVersion = runtimeVersion,
                    KubeletVersion = Version,
                    KubeProxyVersion = "",
                    OperatingSystem = "linux",
                    Architecture = facts.Architecture,
                    Swap = new NodeSwapStatus { Capacity = facts.SwapBytes },
                },
                Images = images,
                // The scheduler and API server of Kubernetes allow these features only on nodes that declare them. The list must be sorted.
                DeclaredFeatures =
                [
                    "InPlacePodLevelResourcesVerticalScaling", "InPlacePodVerticalScalingInitContainers",
                    "RestartAllContainersOnContainerExits",
                ],
            };
}
