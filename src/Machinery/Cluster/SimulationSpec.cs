using System.Text.Json.Serialization;

namespace MiniKube.Machinery.Cluster;

/// <summary>The settings of a cluster of <c>mk up --simulated</c>, in which one unprivileged process contains the control plane and
/// simulates the nodes.</summary>
public sealed record SimulationSpec
{
    /// <summary>The <see cref="ClusterSpec.Layout"/> of such a cluster. Releases that do not know it refuse the state folder.</summary>
    public const string Layout = "simulated";

    /// <summary>The limit of the simulator: twice the size of the largest cluster that Kubernetes supports.</summary>
    public const int MaxNodes = 10_000;

    /// <summary>The port of the API server on the loopback address. The next two are those of the store.</summary>
    public int ApiPort { get; init; }

    public int StorePort { get; init; }

    public int StorePeerPort { get; init; }

    /// <summary>As <c>--controllers</c> of the controller manager. If the list is empty, no controller manager runs.</summary>
    public IReadOnlyList<string> Controllers { get; init => field = value ?? field; } = ["*"];

    /// <summary>Whether the stand-in for cert-manager runs.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool CertManager { get; init; }

    public bool DisableScheduler { get; init; }

    /// <summary>Networks or ranges for Services of type LoadBalancer, separated by commas. If null, they get no addresses.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? LoadBalancerPool { get; init; }

    /// <summary>The value of <c>--gpus</c>. If null, the nodes have none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Gpus { get; init; }

    /// <summary>Flags that are added to those of the plan, or replace them. So are the next two.</summary>
    public IReadOnlyList<string> ApiServerFlags { get; init => field = value ?? field; } = [];

    public IReadOnlyList<string> SchedulerFlags { get; init => field = value ?? field; } = [];

    public IReadOnlyList<string> ControllerManagerFlags { get; init => field = value ?? field; } = [];

    [JsonIgnore]
    public string Server => $"https://127.0.0.1:{ApiPort}";

    public bool Equals(SimulationSpec? other) => other is not null
        && (ApiPort, StorePort, StorePeerPort) == (other.ApiPort, other.StorePort, other.StorePeerPort)
        && DisableScheduler == other.DisableScheduler && CertManager == other.CertManager && LoadBalancerPool == other.LoadBalancerPool
        && Gpus == other.Gpus && Controllers.SequenceEqual(other.Controllers) && ApiServerFlags.SequenceEqual(other.ApiServerFlags)
        && SchedulerFlags.SequenceEqual(other.SchedulerFlags) && ControllerManagerFlags.SequenceEqual(other.ControllerManagerFlags);

    public override int GetHashCode() => HashCode.Combine(ApiPort, StorePort, StorePeerPort);

    /// <summary>The spec of a new cluster with these settings.</summary>
    public ClusterSpec ToCluster() => new()
    {
        Layout = Layout,
        Simulation = this,
        Stores = 1,
        ApiServers = 1,
        Schedulers = 1,
        ControllerManagers = 1,
        CloudControllerManagers = 0,
    };
}
