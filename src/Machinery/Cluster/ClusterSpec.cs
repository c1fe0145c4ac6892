using System.Net;
using System.Text.Json;
using System.Text.Json.Serialization;

namespace MiniKube.Machinery.Cluster;

/// <summary>How many processes of each kind a cluster has. Saved in the state folder when the cluster is started.</summary>
public sealed record ClusterSpec
{
    public int Nodes { get; init; } = 3;

    /// <summary>Members of the store: 1, 3 or 5. Cannot be changed later.</summary>
    public int Stores { get; init; } = 3;

    public int ApiServers { get; init; } = 2;

    public int Schedulers { get; init; } = 2;

    public int ControllerManagers { get; init; } = 2;

    /// <summary>The port of the console on the loopback address; 0 for no console.</summary>
    public int ConsolePort { get; init; } = 8080;

    /// <summary>0 for a cluster without load balancers.</summary>
    public int CloudControllerManagers { get; init; } = 1;

    /// <summary>The CPUs that each node reports. All nodes share one machine, so this is a setting and not a measurement.</summary>
    public string NodeCpu { get; init; } = "2";

    /// <summary>The memory that each node reports, as a Kubernetes quantity.</summary>
    public string NodeMemory { get; init; } = "4Gi";

    /// <summary>If the processes run in the containers of <c>docker compose</c>: the first three numbers of their addresses.</summary>
    public string? ContainerNetwork { get; init; }

    [JsonIgnore]
    public bool HasContainers => ContainerNetwork is not null;

    [JsonIgnore]
    public NodeNetwork Network => ContainerNetwork is null ? NodeNetwork.Local : new NodeNetwork(ContainerNetwork);

    /// <exception cref="ClusterException">A number is out of range.</exception>
    public void Validate()
    {
        if (Network.Prefix.Count('.') != 2 || !IPAddress.TryParse(Network.ControlPlane, out _))
            throw new ClusterException($"the network must be given as three numbers, such as 172.30.0, not \"{Network.Prefix}\"");
        if (Stores is not (1 or 3 or 5))
            throw new ClusterException(
                $"the number of stores must be 1, 3 or 5, not {Stores}: an even number tolerates no more failures than one member fewer");
        if (ConsolePort is < 0 or > ushort.MaxValue)
            throw new ClusterException($"the port of the console must be between 0 and {ushort.MaxValue}, not {ConsolePort}");
        Require("nodes", Nodes, 50);
        Require("API servers", ApiServers, 5);
        Require("schedulers", Schedulers, 5);
        Require("controller managers", ControllerManagers, 5);
        Require("cloud controller managers", CloudControllerManagers, 5, least: 0);
    }

    /// <summary>Null if no cluster was started from the state folder.</summary>
    public static ClusterSpec? Load(ClusterPaths paths) =>
        File.Exists(paths.SpecFile) ? JsonSerializer.Deserialize(File.ReadAllText(paths.SpecFile), ClusterJson.Default.ClusterSpec) : null;

    /// <summary>Other programs may read it at any time.</summary>
    internal void Save(ClusterPaths paths)
    {
        File.WriteAllText(paths.SpecFile + ".tmp", JsonSerializer.Serialize(this, ClusterJson.Default.ClusterSpec) + "\n");
        File.Move(paths.SpecFile + ".tmp", paths.SpecFile, overwrite: true);
    }

    private static void Require(string what, int number, int most, int least = 1)
    {
        if (number < least || number > most)
            throw new ClusterException($"the number of {what} must be between {least} and {most}, not {number}");
    }
}

[JsonSourceGenerationOptions(WriteIndented = true, PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase)]
[JsonSerializable(typeof(ClusterSpec))]
[JsonSerializable(typeof(Processes.ProcessRecord))]
[JsonSerializable(typeof(Faults.Fault[]))]
internal sealed partial class ClusterJson : JsonSerializerContext;
