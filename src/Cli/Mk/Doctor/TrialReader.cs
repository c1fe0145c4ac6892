using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Cluster.Model;
using MiniKube.Machinery.Cluster.Observation.Trials;
using MiniKube.Machinery.Cluster.Processes;
using MiniKube.Machinery.Cluster.Status;

namespace MiniKube.Cli.Mk.Doctor;

/// <param name="Node">Where it was tried.</param>
/// <param name="Failure">Empty if it has passed; null if it was not tried.</param>
/// <param name="Obstacle">Why it was not tried, if that is known.</param>
internal sealed record TrialResult(string Node, Trial Trial, string? Failure, string? Obstacle = null)
{
    public bool HasFailed => Failure is { Length: > 0 };
}

/// <summary>Has every node try what its pods and the cluster's clients need.</summary>
/// <param name="facts">With the objects.</param>
/// <param name="isBrief">Whether only a name and a Service are tried.</param>
internal sealed class TrialReader(LocalCluster cluster, Facts facts, bool isBrief, TimeProvider time)
{
    private readonly TrialRunner _runner = new(cluster, time);
    private readonly List<Trial> _published = isBrief ? [] : [.. PublishedAddresses.Of(facts).Select(a => a.Trial).OfType<Trial>()];

    public async Task<IReadOnlyList<TrialResult>> ReadAsync(CancellationToken cancellationToken)
    {
        var nodes = Task.WhenAll(facts.Kind.TryOnNodes(this, facts, cancellationToken));
        List<Trial> own = [.. _published, .. isBrief ? [] : Trial.OfOwnNameServers()];
        var here = await _runner.RunAsync(own, null, cancellationToken);
        return [.. Results(facts.Kind.OwnName(facts.Spec), own, here), .. (await nodes).SelectMany(node => node)];
    }

    /// <summary>Names and Services are tried in the network of an add-on's pod, or in that of the node if no such pod runs there.</summary>
    internal static List<Trial> Plan(Facts facts, string node)
    {
        var api = facts.Objects!;
        var pod = api.Pods.Where(p => p.Spec?.NodeName == node && p.IsActive && p.IsReady && AddonPods.All.Any(a => a.Includes(p)))
            .OrderByDescending(AddonPods.Storage.Includes).FirstOrDefault(p => !api.IsIsolated(p, "Egress"))?.Uid;
        var service = Trial.OfService(facts.Spec);
        Trial[] trials = [Trial.OfDns(facts.Spec) with { Pod = pod }, service with { Pod = pod }, service];
        return [.. trials.Distinct()];
    }

    public async Task<List<TrialResult>> OnNodeAsync(int number, CancellationToken cancellationToken)
    {
        var node = cluster.Plan.NodeName(number);
        List<Trial> trials = [.. PlanFor(node), .. _published];
        if (!Environment.IsPrivilegedProcess) return Results(node, trials, [], "that needs sudo");
        return facts.Processes.FirstOrDefault(p => p.Process.Node == number && p.Process.Kind == ProcessKind.Kubelet)?.Pid is { } pid
            ? Results(node, trials, await _runner.RunAsync(trials, pid, cancellationToken))
            : Results(node, trials, [], "the kubelet is not running");
    }

    public async Task<List<TrialResult>> OnMachineAsync(MachineStatus machine, CancellationToken cancellationToken)
    {
        var hostPorts = facts.Objects!.Pods.Where(p => !isBrief && Checks.AddressChecks.RedirectsPorts(p, machine.Name))
            .SelectMany(Backends.HostPorts).Distinct().Select(port => new Trial(TrialKind.FreePort, machine.Machine.Address, port));
        List<Trial> trials = [.. PlanFor(machine.Name), .. hostPorts, .. machine.IsLocal ? [] : _published];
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

    /// <summary>A name outside the cluster is tried from the same place as one inside.</summary>
    private List<Trial> PlanFor(string node)
    {
        var trials = Plan(facts, node);
        return isBrief ? trials : [.. trials, Trial.OfUpstream(facts.Spec) with { Pod = trials[0].Pod }];
    }

    private static List<TrialResult> Results(string node, List<Trial> trials, string?[] outcomes, string? obstacle = null) =>
        [.. trials.Select((trial, i) => new TrialResult(node, trial, outcomes.ElementAtOrDefault(i), obstacle))];
}
