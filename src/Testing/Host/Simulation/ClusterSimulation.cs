using Microsoft.Extensions.DependencyInjection;
using MiniKube.ControlPlane.ApiServer.Authorization;
using MiniKube.ControlPlane.ApiServer.Composition;
using MiniKube.ControlPlane.ControllerManager;
using MiniKube.ControlPlane.ControllerManager.Controllers.NodeTtl;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Client.Rest;
using MiniKube.Machinery.Cluster;
using MiniKube.Node.Simulator;
using MiniKube.Node.Simulator.Configuration;
using MiniKube.Node.Simulator.Running;
using MiniKube.Testing.Host.Api;

namespace MiniKube.Testing.Host.Simulation;

/// <summary>The simulator of one cluster, and its part of the API server.</summary>
internal sealed class ClusterSimulation
{
    public const string Pool = "node";

    private const string Administrators = "system:masters";

    private static readonly TimeSpan MinLeaseInterval = TimeSpan.FromMilliseconds(100);

    private bool _hasNodeAuthorizer;

    public SimulatorControl Control { get; } = new();

    /// <summary>False in a cluster that has only a store and an API server.</summary>
    public bool IsRunning { get; private set; }

    /// <summary>How many GPUs each node has.</summary>
    public int Gpus { get; private set; }

    /// <summary>The nodes do not wait for the controllers: they bring their pod CIDRs and the annotation of the TTL controller, and
    /// the simulator removes their first taint.</summary>
    /// <param name="controllers">Null if none runs.</param>
    public static SimulatorOptions Options(int nodes, ClusterPaths paths, ControllerManagerOptions? controllers)
    {
        var options = new SimulatorOptions
        {
            Kubeconfig = paths.AdminKubeconfig,
            As = "system:simulator",
            AsGroup = Administrators,
            Nodes = nodes,
            Pool = Pool,
            RemoveNotReadyTaint = true,
            ClusterCidr = SimulationFlags.ClusterCidr(nodes),
        };
        return controllers is null ? options : options with
        {
            ClusterCidr = controllers.AllocateNodeCidrs ? controllers.ClusterCidr : "",
            NodeCidrMaskSize = controllers.NodeCidrMaskSizeIPv4 ?? controllers.NodeCidrMaskSize,
            LeaseInterval = TimeSpan.FromTicks(
                Math.Clamp(controllers.NodeMonitorGracePeriod.Ticks / 5, MinLeaseInterval.Ticks, options.LeaseInterval.Ticks)),
            NodeAnnotations = controllers.Process.IsEnabled("ttl-controller")
                ? [KeyValuePair.Create("node.alpha.kubernetes.io/ttl", NodeTtlPlan.For(nodes, current: null))]
                : [],
            DefaultStorageClass = controllers.Process.IsEnabled("persistentvolume-binder-controller") ? "standard" : "",
        };
    }

    public void AddTo(TestingApi api, KubeClient admin)
    {
        var authorization = api.Server.Services.GetRequiredService<ApiServerOptions>().Authorization;
        _hasNodeAuthorizer = authorization.ConfigFile.Length == 0 && authorization.Modes.Contains(AuthorizationOptions.Node);
        new SimulationRoutes(this, admin, api.Json).AddTo(api);
        new ContainerRequests(Control, api.Server.Storage.Reader).AddTo(api);
        new MetricsRequests(Control, api.Server).AddTo(api);
    }

    /// <summary>Call it after the API server has started. Without the Node authorizer, as in envtest, nodes have no rights of their own.
    /// </summary>
    public void AddTo(IServiceCollection services, SimulatorOptions options)
    {
        services.AddSimulator(_hasNodeAuthorizer ? options : options with { NodeGroup = Administrators }, Control);
        Gpus = SimulatedGpus.Parse(options.Gpus)?.Count ?? 0;
        IsRunning = true;
    }
}
