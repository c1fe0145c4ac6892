using System.Text.Json;
using System.Text.Json.Serialization;
using MiniKube.Machinery.Hosting.Tls;

namespace MiniKube.Machinery.Cluster;

/// <summary>What the user has asked for, as plain data. It is saved in the state folder when the cluster is started.</summary>
public sealed record ClusterSpec
{
    /// <summary>The most processes of one kind in the control plane.</summary>
    public const int MaxReplicas = 5;

    /// <summary>The maximum number of worker nodes.</summary>
    public const int MaxNodes = 50;

    public int Nodes { get; init; } = 3;

    /// <summary>Members of the store: 1, 3 or 5. Can be raised later, but not lowered.</summary>
    public int Stores { get; init; } = 3;

    /// <summary>While members are being added to the store: how many it had before. Otherwise null.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public int? StoresGrowingFrom { get; init; }

    public int ApiServers { get; init; } = 2;

    public int Schedulers { get; init; } = 2;

    public int ControllerManagers { get; init; } = 2;

    /// <summary>The port of the console on the loopback address; 0 for no console.</summary>
    public int ConsolePort { get; init; } = 8080;

    /// <summary>0 for a cluster without load balancers.</summary>
    public int CloudControllerManagers { get; init; } = 1;

    /// <summary>The CPUs that each node reports. For a new cluster, <c>mk up</c> sets it to those of the machine.</summary>
    public string NodeCpu { get; init; } = "2";

    /// <summary>The memory that each node reports, as a Kubernetes quantity.</summary>
    public string NodeMemory { get; init; } = "4Gi";

    /// <summary><c>processes</c>: the control plane consists of processes of the machine. <c>kubeadm</c>: it consists of static pods on
    /// nodes of its own. Cannot be changed later.</summary>
    public string Layout { get; init => field = value ?? field; } = "processes";

    /// <summary>Whether pods and nodes have IPv6 addresses in addition. Cannot be changed later.</summary>
    public bool DualStack { get; init; }

    /// <summary><c>iptables</c> or <c>nftables</c>.</summary>
    public string ProxyMode { get; init => field = value ?? field; } = "iptables";

    /// <summary>The network of the machine, the nodes and the load balancers: a /24. Cannot be changed later.</summary>
    public string NodeCidr { get; init => field = value ?? field; } = $"{NodeNetwork.Local.Prefix}.0/24";

    /// <summary>The IPv4 network of pods. Cannot be changed later.</summary>
    public string PodCidr { get; init => field = value ?? field; } = ClusterNetwork.PodCidr;

    /// <summary>The IPv4 network of Services. Cannot be changed later.</summary>
    public string ServiceCidr { get; init => field = value ?? field; } = ClusterNetwork.ServiceCidr;

    /// <summary>Whether nodes and pods ask the machine's name servers through a process of the cluster.</summary>
    public bool HasResolver { get; init; }

    /// <summary>False turns off the recording of steps for <c>mk trace</c>. Null unless the user has chosen.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public bool? Tracing { get; init; }

    /// <summary>Each is <c>URL</c> for Docker Hub, or <c>REGISTRY=URL</c>. Null for none.</summary>
    public IReadOnlyList<string>? RegistryMirrors { get; init; }

    /// <summary>The <see cref="OptionalParts"/> that are left out. The same on all machines. Null for none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<string>? Disabled { get; init; }

    /// <summary>Gives a new store of several members its own cluster ID, by which backups are told apart. Null for a fixed token.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? StoreToken { get; init; }

    /// <summary>Whether the components apply the limits that keep tenants apart. The same on all machines.</summary>
    public bool MultiTenant { get; init; }

    /// <summary>The user's flags, by the name of a component. Each machine has its own. Null for none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyDictionary<string, IReadOnlyList<string>>? ComponentFlags { get; init; }

    /// <summary>If the processes run in the containers of <c>docker compose</c>: the first three numbers of their addresses.</summary>
    public string? ContainerNetwork { get; init; }

    /// <summary>Null unless this is one machine of a cluster of <c>mk init</c>. The numbers are then those of its own processes.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public MachineSpec? Machine { get; init; }

    /// <summary>Null unless this is a cluster of <c>mk up --simulated</c>. Its layout is then <c>simulated</c>.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public SimulationSpec? Simulation { get; init; }

    [JsonIgnore]
    public bool HasContainers => ContainerNetwork is not null;

    /// <summary>The address of the Service <c>kubernetes</c>.</summary>
    [JsonIgnore]
    public string KubernetesService => ClusterNetwork.Address(ServiceCidr, 1);

    [JsonIgnore]
    public string ClusterDns => ClusterNetwork.Address(ServiceCidr, 10);

    [JsonIgnore]
    public bool HasStaticPods => Layout == "kubeadm";

    [JsonIgnore]
    public string PodCidrs => DualStack ? $"{PodCidr},{ClusterNetwork.PodCidrV6}" : PodCidr;

    [JsonIgnore]
    public string ServiceCidrs => DualStack ? $"{ServiceCidr},{ClusterNetwork.ServiceCidrV6}" : ServiceCidr;

    /// <summary>Whether the control plane is elsewhere, so that this state folder has only the credentials of a node.</summary>
    [JsonIgnore]
    public bool IsWorker => Machine is { IsControlPlane: false };

    /// <param name="part">One of <see cref="OptionalParts"/>.</param>
    public bool IsDisabled(string part) => Disabled?.Contains(part) == true;

    /// <summary>The same cluster as seen by one machine, with the numbers of processes that its role needs.</summary>
    public ClusterSpec On(MachineSpec machine)
    {
        var each = machine.IsControlPlane ? 1 : 0;
        return this with
        {
            Machine = machine,
            Nodes = 1,
            Stores = each,
            ApiServers = each,
            Schedulers = each,
            ControllerManagers = each,
            CloudControllerManagers = machine.LoadBalancerPool.Count > 0 || machine.LoadBalancersOnNodes ? each : 0,
            ConsolePort = ConsolePort * each,
        };
    }

    /// <summary>For code that runs only on a machine of <c>mk init</c> or <c>mk join</c>.</summary>
    /// <exception cref="ArgumentException">This is the spec of another kind.</exception>
    public MachineSpec RequireMachine() => Machine ?? throw new ArgumentException("The cluster was not made by `mk init`.");

    /// <summary>Null if no cluster was started from the state folder.</summary>
    /// <exception cref="ClusterException">This user may not read it.</exception>
    public static ClusterSpec? Load(ClusterPaths paths)
    {
        try
        {
            if (!File.Exists(paths.SpecFile)) return null;
            var json = File.ReadAllText(paths.SpecFile);
            var spec = JsonSerializer.Deserialize(json, ClusterJson.Default.ClusterSpec);
            return spec is not null && Tenancy.IsUnstated(json) ? spec with { MultiTenant = spec.Simulation is null } : spec;
        }
        catch (UnauthorizedAccessException)
        {
            throw new ClusterException($"the cluster in {paths.Root} belongs to another user; use sudo, or take it over with `mk up`");
        }
        catch (JsonException e)
        {
            throw new ClusterException($"{paths.SpecFile} is damaged at line {e.LineNumber + 1}; correct it, or put back a copy");
        }
    }

    /// <summary>Other programs may read it at any time.</summary>
    internal void Save(ClusterPaths paths) =>
        PemFiles.WritePrivate(paths.SpecFile, JsonSerializer.Serialize(this, ClusterJson.Default.ClusterSpec) + "\n");
}

[JsonSourceGenerationOptions(WriteIndented = true, PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase)]
[JsonSerializable(typeof(ClusterSpec))]
[JsonSerializable(typeof(Dictionary<string, string>))]
internal sealed partial class ClusterJson : JsonSerializerContext;
