using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;
using MiniKube.Machinery.Client.Events;
using MiniKube.Machinery.Hosting.Loops;
using MiniKube.Node.Simulator.Configuration;
using MiniKube.Node.Simulator.Storage;

namespace MiniKube.Node.Simulator.Running;

/// <summary>Connects the loops of a simulator. When it stops, its Nodes stay, as they do when a kubelet stops.</summary>
internal static class SimulatorProcess
{
    public static async Task RunAsync(SimulatorOptions options, SimulatorControl control, ILoggerFactory logs,
        CancellationToken cancellationToken)
    {
        await using var connections = new Connections(options, logs, TimeProvider.System);
        var simulated = new ConcurrentDictionary<string, SimulatedNode>(StringComparer.Ordinal);
        var pods = new PodLoop(connections, control, simulated);
        var nodes = new NodeLoop(options, connections, control, pods, simulated);
        var events = new EventRecorder(connections.Own, VolumePlan.Provisioner, null, connections.Time, connections.Log);
        var volumes = new Provisioner(connections.Own, connections.Informers, events, connections.Time, connections.Log);
        try
        {
            // Every loop ends when it is cancelled, so a slow stop only means that the machine is busy.
            await new LoopGroup { StopTimeout = Timeout.InfiniteTimeSpan }
                .Add("informers", connections.Informers.RunAsync)
                .Add("events", events.RunAsync)
                .Add("nodes", nodes.RunAsync)
                .Add("pods", pods.RunAsync)
                .Add("volumes", volumes.RunAsync)
                .Add("snapshots", volumes.Sources.RunAsync)
                .AddTask("registration", async stop =>
                {
                    await Task.WhenAll(nodes.RegisterAsync(stop), volumes.EnsureDefaultClassAsync(options.DefaultStorageClass, stop));
                    control.SetReady();
                })
                .RunAsync(cancellationToken);
        }
        finally
        {
            await Task.WhenAll(simulated.Values.Select(node => node.DisposeAsync().AsTask()));
        }
    }
}
