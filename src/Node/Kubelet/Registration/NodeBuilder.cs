using MiniKube.Machinery.Hosting.Options;
using MiniKube.Machinery.Hosting.Release;
using MiniKube.Node.Kubelet.Configuration;
using MiniKube.Node.Kubelet.Eviction;
using MiniKube.Node.Kubelet.Model;
using MiniKube.Node.Kubelet.Resources;

namespace MiniKube.Node.Kubelet.Registration;

/// <summary>Makes the Node object from settings and facts. Pure.</summary>
public static class NodeBuilder
{
    /// <summary>The release whose behaviour this kubelet has.</summary>
    public const string Version = KubernetesVersion.Git;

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

    /// <summary>Capacity without the reservations, eviction thresholds and huge pages. What <c>--capacity</c> sets is lowered only by
    /// the reservations.</summary>
    /// <exception cref="FlagException">The reservations leave nothing of a resource.</exception>
    public static IReadOnlyDictionary<string, Quantity> Allocatable(KubeletSettings settings, MachineFacts facts)
    {
        var capacity = Capacity(settings, facts);
        var allocatable = new Dictionary<string, Quantity>(capacity, StringComparer.Ordinal);
        SetAside("memory", facts.MemoryBytes, settings.Thresholds.Memory, facts.HugePages.Bytes.Values.Sum());
        SetAside("ephemeral-storage", facts.DiskBytes, settings.Thresholds.NodeDisk);
        Reserve("cpu", Amount.Milli, Amount.FromMilli);
        Reserve("memory", Amount.Units, Amount.FromBytes);
        Reserve("ephemeral-storage", Amount.Units, Amount.FromBytes);
        return allocatable;

        void SetAside(string resource, long total, Threshold threshold, long hugePages = 0)
        {
            if (!settings.Capacity.ContainsKey(resource))
                allocatable[resource] = Amount.FromBytes(Math.Max(0, total - hugePages - threshold.Of(total)));
        }

        void Reserve(string resource, Func<Quantity, long> read, Func<long, Quantity> write)
        {
            if (settings.Reserved.Of(resource) is not (> 0 and var reserved)) return;
            allocatable[resource] = read(allocatable[resource]) - reserved is > 0 and var left ? write(left)
                : throw TooMuchReserved(resource, write(reserved), capacity[resource]);
        }
    }

    /// <summary>The limits of all pods together. Their memory includes the eviction threshold, so that pods are evicted before the
    /// kernel kills them.</summary>
    public static CgroupLimits PodLimits(KubeletSettings settings, MachineFacts facts, long pids)
    {
        var allocatable = Allocatable(settings.Reserved.IsEnforced ? settings : settings with { Reserved = Reservations.None }, facts);
        var threshold = settings.Thresholds.Memory.Of(Amount.Units(Capacity(settings, facts)["memory"]));
        return new CgroupLimits(
            CgroupLimits.SharesFor(Amount.Milli(allocatable["cpu"])), null, Amount.Units(allocatable["memory"]) + threshold, pids);
    }

    internal static FlagException TooMuchReserved(string resource, Quantity reserved, Quantity capacity) => new(
        $"invalid Node Allocatable configuration. Resource \"{resource}\" has a reservation of {reserved} but capacity of {capacity}, "
        + "which leaves nothing for pods. Lower --kube-reserved or --system-reserved");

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
            .. settings.ExternalAddresses.Select(a => new NodeAddress { Type = "ExternalIP", Address = a }),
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
