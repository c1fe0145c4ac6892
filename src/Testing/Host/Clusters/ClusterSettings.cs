using System.Text.Json.Serialization;
using MiniKube.ControlPlane.ApiServer.Composition;
using MiniKube.ControlPlane.ApiServer.Http.Pipeline;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.Machinery.Client.Rest;
using MiniKube.Node.Simulator.Running;
using MiniKube.Testing.Host.Tuning;

namespace MiniKube.Testing.Host.Clusters;

/// <summary>What a cluster consists of. This is also the body of <c>POST /clusters</c>.</summary>
internal sealed record ClusterSettings
{
    /// <summary>The number of simulated nodes.</summary>
    public int Nodes { get; set; } = 1;

    /// <summary>As <c>--gpus</c> of the simulator.</summary>
    public string? Gpus { get; set; }

    /// <summary>Whether the pods of a dead node are evicted after seconds instead of minutes.</summary>
    public bool QuickEviction { get; set; }

    /// <summary>As <c>--multi-tenant</c> of the components.</summary>
    public bool MultiTenant { get; set; }

    /// <summary>As <c>--controllers</c> of the controller manager. If the list is empty, no controller manager runs.</summary>
    public IReadOnlyList<string> Controllers { get; set; } = ["*"];

    /// <summary>Whether the scheduler runs.</summary>
    public bool Scheduler { get; set; } = true;

    /// <summary>Whether the stand-in for cert-manager runs from the start.</summary>
    public bool CertManager { get; set; }

    /// <summary>Networks or ranges for Services of type LoadBalancer, separated by commas. If null, they get no addresses.</summary>
    public string? LoadBalancerPool { get; set; }

    /// <summary>Whether the files are deleted with the cluster. They are then not synced. Only the host sets this.</summary>
    [JsonIgnore]
    public bool IsTemporary { get; set; }

    /// <summary>Shared by the new clusters of a host whose API servers have no flags of the user. Only the host sets this.</summary>
    [JsonIgnore]
    public StandardObjectsCopy? StandardObjects { get; set; }

    /// <summary>Whether this is a run of a search, which may have the keys of an earlier run.</summary>
    public bool IsCopy { get; set; }

    /// <summary>Provides the keys instead of generating them. Only the host sets this.</summary>
    [JsonIgnore]
    public CredentialPool? Credentials { get; set; }

    /// <summary>Shared by the clusters of a host. Only the host sets this.</summary>
    [JsonIgnore]
    public SharedSchemas? Schemas { get; set; }

    /// <summary>Fills the store before the API server reads it. Only the host sets this.</summary>
    [JsonIgnore]
    public Func<StorageParts, CancellationToken, Task>? Seed { get; set; }

    /// <summary>Sees each request before the journal does. Only the host sets this.</summary>
    [JsonIgnore]
    public Stage? Filter { get; set; }

    /// <summary>Replaces the API server's admission. Only the host sets this.</summary>
    [JsonIgnore]
    public Func<ServerParts, IAdmissionGate>? Admission { get; set; }

    /// <summary>Runs when only the store and the API server do. Gets the administrator's client. Only the host sets this.</summary>
    [JsonIgnore]
    public Func<KubeClient, SimulatorControl, CancellationToken, Task>? BeforeWorkers { get; set; }

    /// <summary>Flags that are added to those of the plan, or replace them. So are the next two.</summary>
    public IReadOnlyList<string> ApiServerFlags { get; set; } = [];

    public IReadOnlyList<string> SchedulerFlags { get; set; } = [];

    public IReadOnlyList<string> ControllerManagerFlags { get; set; } = [];
}
