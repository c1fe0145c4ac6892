using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Cluster.Layout;
using MiniKube.Machinery.Cluster.Model;
using MiniKube.Machinery.Cluster.Simulated;

namespace MiniKube.Cli.Mk.Commands.Simulated;

/// <summary><c>mk kill</c>, <c>stop</c> and <c>start</c> for simulated nodes.</summary>
internal static class SimulatedNodeCommands
{
    /// <param name="hasSignal">Whether <c>--signal</c> asks for another signal than SIGKILL.</param>
    /// <exception cref="CommandException">A name is unknown, or nodes do not have the verb. Nothing has been changed then.</exception>
    public static async Task RunAsync(LocalCluster cluster, string verb, bool hasSignal, string[] names,
        CancellationToken cancellationToken)
    {
        if (names.Length == 0) return;
        var (state, processes) = (SimulatedHints.StateFlag(cluster.Paths), string.Join(", ", cluster.Processes.Select(p => p.Name)));
        if (cluster.Process(SimulatedLayout.Host).Find() is not { IsPaused: false })
            throw new CommandException(
                $"\"{names[0]}\" is not a process ({processes}), and nodes need a running host; start it with `mk up{state}`");
        await using var client = cluster.Connect();
        var nodes = new SimulatedNodes(client);
        var known = (await nodes.ListAsync(cancellationToken)).ToDictionary(n => n.Name, StringComparer.Ordinal);
        if (Array.Find(names, name => !known.ContainsKey(name)) is { } unknown)
            throw new CommandException($"\"{unknown}\" not found; a simulated cluster has the processes {processes}, "
                + $"and the nodes that `mk status{state} --all-nodes` lists");
        if (verb is not ("kill" or "stop" or "start") || hasSignal)
            throw new CommandException($"{(hasSignal ? "--signal" : verb)} does not apply to a simulated node, which has no processes; "
                + $"use `mk kill{state} {names[0]}` and `mk start{state} {names[0]}`");
        var dies = verb != "start";
        foreach (var name in names)
        {
            var changes = SimulatedNodes.IsDead(known[name]) != dies;
            if (changes) await nodes.SetDeadAsync(name, dies, cancellationToken);
            var (done, before) = dies ? ("is dead", "is already dead") : ("started", "already running");
            await Console.Out.WriteLineAsync($"{name} {(changes ? done : before)}", CancellationToken.None);
        }
    }
}
