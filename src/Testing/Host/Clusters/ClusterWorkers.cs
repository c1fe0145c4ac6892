using MiniKube.ControlPlane.ControllerManager;
using MiniKube.ControlPlane.ControllerManager.Composition;
using MiniKube.ControlPlane.Scheduler;
using MiniKube.ControlPlane.Scheduler.Configuration;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Client.Rest;
using MiniKube.Machinery.Hosting.Options;
using MiniKube.Node.Simulator.Configuration;
using MiniKube.Testing.Host.Simulation;

namespace MiniKube.Testing.Host.Clusters;

/// <summary>The components of a cluster that are clients of its API server: the scheduler, the controllers and the simulated nodes.
/// </summary>
internal sealed class ClusterWorkers
{
    /// <summary>With more nodes, the controllers start when the nodes are ready. They then read each node once, and their writes do not
    /// conflict with its registration.</summary>
    private const int MaxNodesStartedWithControllers = 100;

    private readonly ClusterParts _parts;
    private readonly SchedulerOptions? _scheduler;
    private readonly ControllerManagerOptions? _controllers;
    private readonly SimulatorOptions? _simulator;
    private readonly LoadBalancers _loadBalancers;

    /// <exception cref="FlagException">The settings are not valid.</exception>
    public ClusterWorkers(ClusterSettings settings, ClusterFlags flags, ClusterParts parts)
    {
        _parts = parts;
        parts.Local.RunsController = IsEnabled;
        _loadBalancers = new(settings.LoadBalancerPool, flags, parts);
        _scheduler = settings.Scheduler ? flags.Scheduler() : null;
        _controllers = settings.Controllers.Count > 0 ? flags.ControllerManager() : null;
        if (_controllers?.Validate() is { } problem) throw new FlagException(problem);
        if (settings is { Nodes: 0, Gpus: null } && _scheduler is null && _controllers is null) return;
        _simulator = ClusterSimulation.Options(settings.Nodes, parts.Paths, _controllers) with { Gpus = settings.Gpus ?? "none" };
        // The API server then refuses a node that chooses its own range.
        if (settings.MultiTenant) _simulator = _simulator with { ClusterCidr = "" };
        if (_simulator.Validate() is { } invalid) throw new FlagException(invalid);
    }

    /// <summary>Completes when a pod can be created in the default namespace, and the nodes are ready for it.</summary>
    public async Task StartAsync(RunningComponents components, CancellationToken cancellationToken)
    {
        if (_simulator is not null) await components.StartAsync(services => _parts.Simulation.AddTo(services, _simulator));
        if (_simulator?.Nodes > MaxNodesStartedWithControllers)
            await components.UntilAsync(_parts.Simulation.Control.Ready.WaitAsync, cancellationToken);
        await components.StartAsync(services =>
        {
            if (_controllers is not null) services.AddControllerManager(_controllers);
            if (_scheduler is not null) services.AddScheduler(_scheduler);
        });
        await _loadBalancers.StartAsync(components, cancellationToken);
        await components.UntilAsync(ReadyAsync, cancellationToken);
    }

    private async Task ReadyAsync(CancellationToken cancellationToken)
    {
        if (IsEnabled("serviceaccount-controller")) await DefaultAccountAsync(cancellationToken);
        if (_simulator is not null) await _parts.Simulation.Control.Ready.WaitAsync(cancellationToken);
    }

    private bool IsEnabled(string controller) => _controllers?.Process.IsEnabled(controller) == true;

    private async Task DefaultAccountAsync(CancellationToken cancellationToken)
    {
        var named = new ListOptions { FieldSelector = "metadata.name=default" };
        while (!await _parts.Admin.Resource<ServiceAccount>().WatchAsync("default", named, cancellationToken).AnyAsync(cancellationToken))
            cancellationToken.ThrowIfCancellationRequested();
    }
}
