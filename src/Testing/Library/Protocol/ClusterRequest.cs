namespace MiniKube.Testing.Protocol;

/// <summary>The body of <c>POST /clusters</c>.</summary>
internal record ClusterRequest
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

    /// <summary>Whether this is a run of a search, which may have the keys of an earlier run.</summary>
    public bool IsCopy { get; set; }

    /// <summary>Flags that are added to those of the plan, or replace them. So are the next two.</summary>
    public IReadOnlyList<string> ApiServerFlags { get; set; } = [];

    public IReadOnlyList<string> SchedulerFlags { get; set; } = [];

    public IReadOnlyList<string> ControllerManagerFlags { get; set; } = [];

    public bool Runs(string controller) =>
        Controllers.Contains(controller) || (Controllers.Contains("*") && !Controllers.Contains($"-{controller}"));
}

/// <summary>How to reach a cluster as its administrator. The last three members are in PEM.</summary>
/// <param name="Folder">Is deleted with the cluster. The client may put files there.</param>
internal sealed record ClusterAccess(string Id, string Server, string Folder, string KubeconfigPath, string CertificateAuthority,
    string ClientCertificate, string ClientKey);

internal sealed record LogLines(IReadOnlyList<string> Lines);

/// <summary>Names a built-in object as it was at a revision.</summary>
/// <param name="From">The ID of the cluster that has it.</param>
internal sealed record CopyRequest(string From, string ApiVersion, string Kind, string Namespace, string Name, long Revision);

/// <param name="Copied">False if the object must be applied instead.</param>
internal sealed record CopyResult(bool Copied);
