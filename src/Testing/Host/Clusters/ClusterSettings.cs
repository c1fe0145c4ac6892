using System.Text.Json.Serialization;
using MiniKube.Machinery.Client.Rest;
using MiniKube.Node.Simulator;
using MiniKube.Testing.Host.Tuning;

namespace MiniKube.Testing.Host.Clusters;

/// <summary>What a cluster consists of. This is also the body of <c>POST /clusters</c>.</summary>
internal sealed record ClusterSettings
{
    /// <summary>The number of simulated nodes.</summary>
    public int Nodes { get; init; } = 1;

    /// <summary>Whether the pods of a dead node are evicted after seconds instead of minutes.</summary>
    public bool QuickEviction { get; init; }

    /// <summary>As <c>--controllers</c> of the controller manager. If the list is empty, no controller manager runs.</summary>
    public IReadOnlyList<string> Controllers { get; init; } = ["*"];

    /// <summary>Whether the scheduler runs.</summary>
    public bool Scheduler { get; init; } = true;

    /// <summary>Whether the files are deleted with the cluster. They are then not synced. Only the host sets this.</summary>
    [JsonIgnore]
    public bool IsTemporary { get; init; }

    /// <summary>Shared by the new clusters of a host whose API servers have no flags of the user. Only the host sets this.</summary>
    [JsonIgnore]
    public StandardObjectsCopy? StandardObjects { get; init; }

    /// <summary>Runs when only the store and the API server do. Gets the administrator's client. Only the host sets this.</summary>
    [JsonIgnore]
    public Func<KubeClient, SimulatorControl, CancellationToken, Task>? BeforeWorkers { get; init; }

    /// <summary>Flags that are added to those of the plan, or replace them. So are the next two.</summary>
    public IReadOnlyList<string> ApiServerFlags { get; init; } = [];

    public IReadOnlyList<string> SchedulerFlags { get; init; } = [];

    public IReadOnlyList<string> ControllerManagerFlags { get; init; } = [];
}
