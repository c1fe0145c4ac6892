namespace MiniKube.Testing;

/// <summary>What a <see cref="TestCluster"/> consists of. By default, it has the scheduler, all controllers and one node.</summary>
public sealed record TestClusterOptions
{
    /// <summary>The number of simulated nodes. The default is 1.</summary>
    public int Nodes { get; init; } = 1;

    /// <summary>The GPUs of each node, such as <c>8</c> or <c>count=8,model=A100,memory=80Gi,linked=4</c>. Pods claim them through the
    /// DeviceClass <c>gpu.simulator.mk.dev</c>. With <c>resource=nvidia.com/gpu</c>, they are that extended resource instead.</summary>
    public string? Gpus { get; init; }

    /// <summary>Whether the pods of a dead node are evicted after about six seconds, instead of six minutes as in Kubernetes.</summary>
    public bool QuickEviction { get; init; }

    /// <summary>The release of Kubernetes whose feature gates and kinds the cluster has, such as <c>1.36</c>. It can be the current
    /// release, which is the default, or the one before.</summary>
    public string? EmulatedVersion { get; init; }

    /// <summary>Whether the control plane has the limits of <c>mk init --multi-tenant</c>, which Kubernetes does not have.</summary>
    public bool MultiTenant { get; init; }

    /// <summary>The controllers that run, by their names in kube-controller-manager, such as <c>garbage-collector-controller</c>.
    /// The default, <c>*</c>, stands for all. If the list is empty, none runs.</summary>
    public IReadOnlyList<string> Controllers { get; init; } = ["*"];

    /// <summary>The controllers that do not run, such as <c>deployment-controller</c>.</summary>
    public IReadOnlyList<string> DisabledControllers { get; init; } = [];

    /// <summary>Whether the scheduler runs. Without it, only pods with a <c>nodeName</c> start.</summary>
    public bool Scheduler { get; init; } = true;

    /// <summary>Whether the stand-in for cert-manager runs from the start. Otherwise it starts when a manifest needs it.</summary>
    public bool CertManager { get; init; }

    /// <summary>The addresses for Services of type LoadBalancer, such as <c>192.0.2.0/24</c> or <c>192.0.2.10-192.0.2.20</c>. Nothing
    /// listens on them. By default, such Services stay pending.</summary>
    public string? LoadBalancerPool { get; init; }

    /// <summary>Further flags of the API server, each as <c>--name=value</c>.</summary>
    public IReadOnlyList<string> ApiServerFlags { get; init; } = [];

    /// <summary>Further flags of the scheduler, each as <c>--name=value</c>.</summary>
    public IReadOnlyList<string> SchedulerFlags { get; init; } = [];

    /// <summary>Further flags of the controller manager, each as <c>--name=value</c>.</summary>
    public IReadOnlyList<string> ControllerManagerFlags { get; init; } = [];

    /// <summary>How long a wait takes to fail, unless it is given a timeout. The default is one minute, for busy CI machines.</summary>
    public TimeSpan WaitTimeout { get; init; } = TimeSpan.FromMinutes(1);
}
