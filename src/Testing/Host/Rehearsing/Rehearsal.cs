using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Cluster.Simulated;
using static System.FormattableString;

namespace MiniKube.Testing.Host.Rehearsing;

/// <summary>One rehearsal, from the loaded copy to the last verdict.</summary>
internal sealed class Rehearsal(CopyCluster cluster, RehearsalRequest request, Action<RehearsalMessage> send)
{
    /// <summary>How often a loss is tried if pods compete for room.</summary>
    private const int Attempts = 5;

    private readonly FaultRunner _faults = new(cluster, TimeProvider.System);

    public async Task RunAsync(IReadOnlyList<string> changes, CancellationToken cancellationToken)
    {
        // 1. The copy must stay at rest without a fault.
        var loaded = await cluster.ReadAsync(cancellationToken);
        await cluster.StartWorkersAsync(cancellationToken);
        var copy = await cluster.RestAsync(int.MaxValue, cancellationToken);
        var restless = Restless(loaded, copy);
        var notes = Notes(restless, copy);

        // 2. The changes are applied. The state that follows is the one that each fault starts from.
        var unchanged = copy;
        foreach (var change in changes) await Changes.ApplyAsync(cluster.Client, change, cancellationToken);
        if (changes.Count > 0) copy = await cluster.RestAsync(int.MaxValue, cancellationToken);
        await cluster.SaveAsync(cancellationToken);
        if (request.KeepIn is { } file) await cluster.Store.ExportAsync(file, cancellationToken);
        var gaps = await CopyGaps.ReadAsync(cluster.Store, loaded, cancellationToken) with { Unread = request.Unread, Restless = restless };
        string[] controlPlane = copy.Nodes.Values.Any(FaultRunner.IsOfControlPlane) ? [Judge.ControlPlane] : [];
        send(new() { Workloads = [.. controlPlane, .. copy.Workloads.Select(pods => pods.Key)], Notes = notes });
        if (changes.Count > 0) send(new() { Outcome = new(FaultOutcome.OfChange, [.. Unplaceable(unchanged, copy)]) });

        // 3. Each loss is tried on its own.
        foreach (var fault in request.Faults.Where(fault => !fault.IsDrain))
            send(new() { Outcome = new(fault.Name, await LoseAsync(fault, copy, gaps, cancellationToken)) });

        // 4. The nodes are drained in turn.
        if (request.Faults.Any(fault => fault.IsDrain)) await cluster.StartWorkersAsync(cancellationToken);
        foreach (var fault in request.Faults.Where(fault => fault.IsDrain))
        {
            var trial = await _faults.DrainAsync(fault, copy, cancellationToken);
            send(new() { Outcome = new(fault.Name, Judge.Worst([new Judge(trial, gaps).Verdicts()])) });
            copy = trial.After;
        }
    }

    private async Task<List<WorkloadVerdict>> LoseAsync(RehearsalFault fault, Moment copy, CopyGaps gaps,
        CancellationToken cancellationToken)
    {
        List<List<WorkloadVerdict>> attempts = [];
        for (var hasCompetition = true; hasCompetition && attempts.Count < Attempts;)
        {
            var trial = await _faults.LoseAsync(fault, copy, attempts.Count, cancellationToken);
            hasCompetition = attempts.Count > 0 || new Competition(trial).Exists;
            attempts.Add(new Judge(trial, gaps).Verdicts());
        }

        return Judge.Worst(attempts);
    }

    private static HashSet<string> Restless(Moment loaded, Moment rested)
    {
        var (before, after) = (Placements(loaded), Placements(rested));
        before.SymmetricExceptWith(after);
        return [.. before.Select(placement => placement.Workload)];

        static HashSet<(string Workload, string Uid, string Node)> Placements(Moment moment) =>
            [.. moment.Pods.Select(pod => (moment.WorkloadOf(pod), pod.Uid, Moment.NodeOf(pod)))];
    }

    private static List<string> Notes(HashSet<string> restless, Moment copy) =>
    [
        .. restless.Order(StringComparer.Ordinal).Select(workload => $"{workload} changes in the copy even without a fault."),
        .. copy.Workloads.Select(pods => (pods.Key, All: pods.Count(), Ready: pods.Count(copy.Serves))).Where(w => w.Ready < w.All)
            .Select(w => Invariant($"{w.Key} has {w.Ready} of {w.All} pods ready before any fault.")),
    ];

    /// <summary>The workloads that the change itself leaves with pods that find no node.</summary>
    private static IEnumerable<WorkloadVerdict> Unplaceable(Moment before, Moment after)
    {
        foreach (var pods in after.Workloads)
        {
            if (pods.FirstOrDefault(pod => Moment.IsUnplaced(pod) && !before.PodsByUid.ContainsKey(pod.Uid)) is not { } pending) continue;
            var (weakness, ready) = (Weaknesses.OfScheduling(pending, after, "Its"), pods.Count(after.Serves));
            yield return new(pods.Key, ready > 0 ? Harm.Degraded : Harm.Down, before.Workloads[pods.Key].Count(before.Serves), ready,
                "does not finish its rollout")
            {
                Weakness = "change",
                Reason = weakness.Reason,
                Advice = weakness.Advice,
            };
        }
    }
}
