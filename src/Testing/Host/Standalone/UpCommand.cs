using Microsoft.Extensions.Logging;
using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Simulated;
using MiniKube.Machinery.Hosting;
using MiniKube.Machinery.Hosting.Options;
using MiniKube.Testing.Host.Clusters;
using MiniKube.Testing.Host.Rehearsing;

namespace MiniKube.Testing.Host.Standalone;

/// <summary>The flags of <c>mk-testing-host up</c>.</summary>
internal sealed record UpOptions
{
    [Flag("state", "The state folder, in which `mk up --simulated` has saved the settings of the cluster.")]
    public string State { get; init; } = "";

    [Flag("publish-port", "A port on all addresses that leads to the API server, for the image of the cluster. 0 for none.")]
    public int PublishPort { get; init; }

    [FlagGroup]
    public LoggingFlags Logging { get; init; } = new();
}

/// <summary>Runs the cluster of <c>mk up --simulated</c> until it is told to end, or a component fails. Its data stays.</summary>
internal static class UpCommand
{
    private static readonly TimeSpan ProgressInterval = TimeSpan.FromMilliseconds(500);

    public static async Task<int> RunAsync(string[] args)
    {
        var flags = FlagBinder.Bind<UpOptions>("mk-testing-host up", args, "MK_TESTING");
        if (flags.Options is not { } options) return flags.Report();
        if (options.State.Length == 0) return new FlagResult<UpOptions>(null, 1, "Error: --state is required").Report();
        if (options.PublishPort is < 0 or > ushort.MaxValue)
            return new FlagResult<UpOptions>(null, 1, "Error: --publish-port must be between 0 and 65535").Report();
        var builder = Microsoft.Extensions.Hosting.Host.CreateEmptyApplicationBuilder(settings: null);
        builder.Services.AddComponent((logs, stop) => RunAsync(options, logs, stop));
        return await builder.RunAsProcessAsync("mk-testing-host", options.Logging);
    }

    internal static ClusterSettings SettingsOf(int nodes, SimulationSpec simulation) => new()
    {
        Nodes = nodes,
        Gpus = simulation.Gpus,
        CertManager = simulation.CertManager,
        Controllers = simulation.Controllers,
        Scheduler = !simulation.DisableScheduler,
        LoadBalancerPool = simulation.LoadBalancerPool,
        ApiServerFlags = simulation.ApiServerFlags,
        SchedulerFlags = simulation.SchedulerFlags,
        ControllerManagerFlags = simulation.ControllerManagerFlags,
    };

    private static async Task RunAsync(UpOptions options, ILoggerFactory logs, CancellationToken cancellationToken)
    {
        var paths = new ClusterPaths(Path.GetFullPath(options.State));
        if (ClusterSpec.Load(paths) is not { Simulation: { } simulation } spec)
            throw new ClusterException($"no simulated cluster found in {paths.Root}; start one with `mk up --simulated`");
        await using var cluster = await StartAsync(paths, spec, logs, cancellationToken);
        var clock = new ClockLease(cluster.Admin, TimeProvider.System);
        await clock.RenewAsync(cancellationToken);
        using var published =
            options.PublishPort == 0 ? null : new PublishedPort(options.PublishPort, simulation.ApiPort, TimeProvider.System);
        Task[] forwarding = published is null ? [] : [published.Start(cancellationToken)];
        SimulatedFolder.MarkReady(paths);
        await Task.WhenAny([cluster.Ended, clock.RunAsync(cancellationToken), .. forwarding]);
        await cluster.StopAsync();
    }

    /// <summary>Meanwhile, tells <c>mk up</c> how far the start has come.</summary>
    private static async Task<HostedCluster> StartAsync(ClusterPaths paths, ClusterSpec spec, ILoggerFactory logs,
        CancellationToken cancellationToken)
    {
        var (nodes, simulation) = (spec.Nodes, spec.Simulation!);
        var surplus = new SurplusNodes(paths, nodes);
        Func<string> progress = () => "starting the store and the API server";
        var settings = SettingsOf(nodes, simulation) with
        {
            MultiTenant = spec.MultiTenant,
            Seed = (storage, stop) => CopyStore.ImportAsync(storage, Path.Combine(paths.Root, RehearsalRequest.SeedFile), stop),
            BeforeWorkers = async (admin, simulator, stop) =>
            {
                if (surplus.Count > 0) progress = () => $"{surplus.Deleted} of {surplus.Count} nodes are deleted";
                await surplus.DeleteAsync(admin, stop);
                progress = () => $"{Math.Min(simulator.Nodes, nodes)} of {nodes} nodes are ready";
            },
        };
        var ports = new ClusterPorts(simulation.ApiPort, simulation.StorePort, simulation.StorePeerPort);
        var starting = HostedCluster.StartAsync(settings, paths, ports, logs, cancellationToken);
        while (await Task.WhenAny(starting, Task.Delay(ProgressInterval, CancellationToken.None)) != starting)
            SimulatedFolder.ReportProgress(paths, progress());
        return await starting;
    }
}
