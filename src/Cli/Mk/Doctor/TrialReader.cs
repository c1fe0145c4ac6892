using System.Net;
using MiniKube.Machinery.Cluster.Model;
using MiniKube.Machinery.Cluster.Observation.Trials;
using MiniKube.Machinery.Cluster.Processes;
using MiniKube.Machinery.Cluster.Status;
using MiniKube.Machinery.Hosting.Options;

namespace MiniKube.Cli.Mk.Doctor;

/// <param name="Node">Where it was tried.</param>
/// <param name="Failure">Empty if it has passed; null if it was not tried.</param>
/// <param name="Obstacle">Why it was not tried, if that is known.</param>
internal sealed record TrialResult(string Node, Trial Trial, string? Failure, string? Obstacle = null)
{
    public bool HasFailed => Failure is { Length: > 0 };
}

/// <summary>Has each trial run where it belongs: by the agent of a machine, or in the network of a local node.</summary>
internal sealed class TrialReader(LocalCluster cluster, Facts facts, TimeProvider time)
{
    private readonly TrialRunner _runner = new(cluster, time);

    /// <summary>Tries what pods and the cluster's clients need. The facts must have the objects.</summary>
    /// <param name="isBrief">Leaves out what cannot show a harm.</param>
    public async Task<IReadOnlyList<TrialResult>> ReadAsync(bool isBrief, CancellationToken cancellationToken)
    {
        // On a machine without a network, unanswered queries are only a risk, and take seconds.
        var asksUpstream = !isBrief || Trial.OfOwnNameServers().Any(HasRoute);
        var here = RunHereAsync(Needed([.. TrialPlan.Published(facts), .. Trial.OfOwnNameServers()]), cancellationToken);
        var nodes = await Task.WhenAll(facts.NodeNames.Select(n => RunOnAsync(n, Needed(TrialPlan.Of(facts, n)), cancellationToken)));
        return [.. await here, .. nodes.SelectMany(results => results)];

        List<Trial> Needed(List<Trial> trials) => trials.FindAll(trial => asksUpstream || trial.Kind != TrialKind.Forward);
    }

    /// <summary>Tries the connections between the cluster's own processes, which needs no API.</summary>
    public async Task<IReadOnlyList<TriedPath>> ReadPathsAsync(CancellationToken cancellationToken)
    {
        var nodes = await Task.WhenAll(PathPlan.Of(facts).GroupBy(path => path.FromNode).Select(async paths =>
        {
            List<Trial> trials = [.. paths.Select(path => path.Trial).Distinct()];
            var results = paths.Key == facts.OwnName
                ? await RunHereAsync(trials, cancellationToken)
                : await RunOnAsync(paths.Key, trials, cancellationToken);
            return paths.Join(results, path => path.Trial, result => result.Trial, (path, result) => new TriedPath(path, result));
        }));
        return [.. nodes.SelectMany(paths => paths)];
    }

    private static bool HasRoute(Trial trial) => DefaultRoute.SourceAddressFor(IPAddress.Parse(trial.Address)) is not null;

    private async Task<List<TrialResult>> RunHereAsync(List<Trial> trials, CancellationToken cancellationToken) =>
        Results(facts.OwnName, trials, await _runner.RunAsync(trials, null, cancellationToken));

    private async Task<List<TrialResult>> RunOnAsync(string node, List<Trial> trials, CancellationToken cancellationToken)
    {
        if (facts.Machines.FirstOrDefault(m => m.Name == node) is { } machine)
            return await RunOnMachineAsync(machine, trials, cancellationToken);
        if (!Environment.IsPrivilegedProcess) return Results(node, trials, [], "that needs sudo");

        var kubelet = facts.Processes.FirstOrDefault(p => p.Process.Kind == ProcessKind.Kubelet && facts.PlaceOf(p) == node);
        return kubelet?.Pid is { } pid
            ? Results(node, trials, await _runner.RunAsync(trials, pid, cancellationToken))
            : Results(node, trials, [], "the kubelet is not running");
    }

    private async Task<List<TrialResult>> RunOnMachineAsync(MachineStatus machine, List<Trial> trials, CancellationToken cancellationToken)
    {
        if (machine.Failure.Length > 0) return Results(machine.Name, trials, [], "the agent does not respond");
        try
        {
            return Results(machine.Name, trials, machine.IsLocal && Environment.IsPrivilegedProcess
                ? await _runner.RunAsync(trials, null, cancellationToken)
                : await _runner.AskAsync(machine.Machine, trials, cancellationToken));
        }
        catch (IOException e)
        {
            return Results(machine.Name, trials, [], e.Message);
        }
    }

    private static List<TrialResult> Results(string node, List<Trial> trials, string?[] outcomes, string? obstacle = null) =>
    [
        .. trials.Select((trial, i) => new TrialResult(node, trial, outcomes.ElementAtOrDefault(i),
            i < Trial.MaxPerNode ? obstacle : $"only a sample of {Trial.MaxPerNode} connections is tried there")),
    ];
}
