using System.Globalization;
using Microsoft.Extensions.Logging;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Client.Rest;
using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Simulated;
using MiniKube.Machinery.Hosting;
using MiniKube.Machinery.Hosting.Files;
using MiniKube.Machinery.Hosting.Options;
using MiniKube.Machinery.Hosting.Tls;
using MiniKube.Testing.Host.Clusters;

namespace MiniKube.Testing.Host.Standalone;

/// <summary>The flags of <c>mk-testing-host up</c>.</summary>
internal sealed record UpOptions
{
    [Flag("state", "The state folder, in which `mk up --simulated` has saved the settings of the cluster.")]
    public string State { get; init; } = "";

    [FlagGroup]
    public LoggingFlags Logging { get; init; } = new();
}

/// <summary>Runs the cluster of <c>mk up --simulated</c> until it is told to end, or a component fails. Its data stays.</summary>
internal static class UpCommand
{
    public static async Task<int> RunAsync(string[] args)
    {
        var flags = FlagBinder.Bind<UpOptions>("mk-testing-host up", args, "MK_TESTING");
        if (flags.Options is not { } options) return flags.Report();
        if (options.State.Length == 0) return new FlagResult<UpOptions>(null, 1, "Error: --state is required").Report();
        var builder = Microsoft.Extensions.Hosting.Host.CreateEmptyApplicationBuilder(settings: null);
        builder.Services.AddComponent((logs, stop) => RunAsync(new ClusterPaths(Path.GetFullPath(options.State)), logs, stop));
        return await builder.RunAsProcessAsync("mk-testing-host", options.Logging);
    }

    internal static ClusterSettings SettingsOf(int nodes, SimulationSpec simulation) => new()
    {
        Nodes = nodes,
        Controllers = simulation.Controllers,
        Scheduler = !simulation.DisableScheduler,
        ApiServerFlags = simulation.ApiServerFlags,
        SchedulerFlags = simulation.SchedulerFlags,
        ControllerManagerFlags = simulation.ControllerManagerFlags,
    };

    private static async Task RunAsync(ClusterPaths paths, ILoggerFactory logs, CancellationToken cancellationToken)
    {
        if (ClusterSpec.Load(paths) is not { Simulation: { } simulation, Nodes: var nodes })
            throw new ClusterException($"no simulated cluster found in {paths.Root}; start one with `mk up --simulated`");
        var most = Math.Max(nodes, ReadNodeCount(paths));
        SaveNodeCount(paths, most);
        var ports = new ClusterPorts(simulation.ApiPort, simulation.StorePort, simulation.StorePeerPort);
        await using var cluster = await HostedCluster.StartAsync(SettingsOf(nodes, simulation), paths, ports, logs, cancellationToken);
        for (var n = most; n > nodes; n--) await DeleteNodeAsync(cluster.Admin, $"node-{n}", cancellationToken);
        SaveNodeCount(paths, nodes);
        var clock = new ClockLease(cluster.Admin, TimeProvider.System);
        await clock.RenewAsync(cancellationToken);
        SimulatedFolder.MarkReady(paths);
        await Task.WhenAny(cluster.Ended, clock.RunAsync(cancellationToken));
        await cluster.StopAsync();
    }

    /// <summary>Its pods are deleted with it, because the garbage collector of pods would take a minute. A user's Node stays.</summary>
    private static async Task DeleteNodeAsync(KubeClient admin, string name, CancellationToken cancellationToken)
    {
        var nodes = admin.Resource<Machinery.Api.Types.Core.Node>();
        if (await nodes.FindAsync(null, name, cancellationToken) is { } node && !SimulatedNodes.IsSimulated(node)) return;
        await IgnoringMissingAsync(nodes.DeleteAsync(null, name, null, cancellationToken));
        var onNode = new ListOptions { FieldSelector = $"spec.nodeName={name}" };
        var pods = await admin.Resource<Pod>().ListAsync(null, onNode, cancellationToken);
        foreach (var pod in pods.Items)
            await IgnoringMissingAsync(
                admin.Resource<Pod>().DeleteAsync(pod.Namespace, pod.Name, new() { GracePeriodSeconds = 0 }, cancellationToken));
    }

    private static async Task IgnoringMissingAsync(Task deletion)
    {
        try
        {
            await deletion;
        }
        catch (StatusException e) when (e.IsNotFound)
        {
            // Somebody else has deleted it.
        }
    }

    /// <summary>The file has the number of nodes that earlier starts may have registered. Nodes that users have added are not among them.
    /// </summary>
    private static string NodeCountFile(ClusterPaths paths) => Path.Combine(paths.Root, "node-count");

    private static int ReadNodeCount(ClusterPaths paths) =>
        int.TryParse(RegularFiles.ReadEnd(NodeCountFile(paths)), CultureInfo.InvariantCulture, out var count) ? count : 0;

    private static void SaveNodeCount(ClusterPaths paths, int count) => PemFiles.WritePublic(NodeCountFile(paths), Text(count) + "\n");

    private static string Text(int number) => number.ToString(CultureInfo.InvariantCulture);
}
