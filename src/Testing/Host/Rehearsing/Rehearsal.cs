using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Autoscaling;
using MiniKube.Machinery.Cluster.Simulated;
using MiniKube.Testing.Host.Rehearsing.Judging;

namespace MiniKube.Testing.Host.Rehearsing;

/// <summary>One rehearsal, from the loaded copy to the last verdict.</summary>
internal sealed class Rehearsal(CopyCluster cluster, RehearsalRequest request, Action<RehearsalMessage> send)
{
    /// <summary>How often a loss is tried if pods compete for room.</summary>
    private const int Attempts = 5;

    public async Task RunAsync(IReadOnlyList<string> changes, CancellationToken cancellationToken)
    {
        // 1. The copy must stay at rest without a fault.
        var loaded = await cluster.ReadAsync(cancellationToken);
        cluster.Admission.Admitted = AdmittedSpec.Of(loaded);
        await cluster.StartWorkersAsync(cancellationToken);
        var unchanged = await cluster.SettleAsync(int.MaxValue, cancellationToken);

        // 2. The changes are applied. The state that follows is the one that each fault starts from.
        foreach (var change in changes) await Changes.ApplyAsync(cluster.Client, change, cancellationToken);
        var original = changes.Count > 0 ? await cluster.SettleAsync(int.MaxValue, cancellationToken) : unchanged;
        await cluster.SaveAsync(cancellationToken);
        if (request.KeepIn is { } file) await cluster.Store.ExportAsync(file, cancellationToken);

        var webhooks = await FindWebhooksAsync(original, cancellationToken);
        var gaps = await CopyGaps.ReadAsync(cluster.Store, cancellationToken) with
        {
            Unread = request.Unread,
            Restless = CopyGaps.FindRestless(loaded, unchanged),
            UnservedWebhooks = cluster.Admission.Webhooks.Unserved,
            Autoscaler = Autoscaler.Assume(original, request.HasAutoscaler),
        };
        var facts = new CopyFacts(original, gaps)
        {
            Webhooks = webhooks,
            StartTimes = StartingPods.TimesOf(loaded),
            Needs = new Needs(original, request.Needs),
            PodAutoscalers = await cluster.Store.ListAsync<HorizontalPodAutoscaler>(cancellationToken),
        };
        send(new() { Workloads = facts.Workloads(), Unready = facts.Unready(), Notes = [.. gaps.Notes()] });
        if (changes.Count > 0) send(new() { Outcome = new(FaultOutcome.OfChange, ChangeJudge.Verdicts(unchanged, facts)) });

        // 3. Each loss is tried on its own.
        foreach (var loss in request.Faults.Where(fault => !fault.IsDrain))
            send(new() { Outcome = new(loss.Name, await LoseAsync(loss, facts, cancellationToken)) });

        // 4. The nodes are drained in turn.
        var drains = request.Faults.Where(fault => fault.IsDrain).ToList();
        if (drains.Count > 0) await cluster.StartWorkersAsync(cancellationToken);
        var upgrade = new DrainRunner(cluster, facts, drains);
        foreach (var drain in drains)
        {
            var run = await upgrade.RunAsync(drain, cancellationToken);
            send(new() { Outcome = new(drain.Name, new Judge(run, facts).Verdicts()) { IsDrain = true } });
        }
    }

    private async Task<List<WorkloadVerdict>> LoseAsync(RehearsalFault loss, CopyFacts facts, CancellationToken cancellationToken)
    {
        var runner = new LossRunner(cluster, facts, TimeProvider.System);
        var first = new Judge(await runner.RunAsync(loss, 0, cancellationToken), facts);
        List<List<WorkloadVerdict>> attempts = [first.Verdicts()];
        while (attempts.Count < Attempts && first.DependsOnOrder)
            attempts.Add(new Judge(await runner.RunAsync(loss, attempts.Count, cancellationToken), facts).Verdicts());
        return Judge.Worst(attempts);
    }

    /// <summary>Returns the webhooks that new pods need. A dry run for each workload shows which webhooks see its pods.</summary>
    private async Task<List<Webhook>> FindWebhooksAsync(CopySnapshot original, CancellationToken cancellationToken)
    {
        var webhooks = cluster.Admission.Webhooks;
        await webhooks.LoadAsync(cluster.Store, cancellationToken);
        if (webhooks.IsEmpty) return [];

        var samples = original.Workloads.Select(pods => pods.First())
            .Where(pod => CopySnapshot.OwnerReferenceOf(pod) is { Kind: not "Node" });
        foreach (var pod in samples) await cluster.CreateLikeAsync(pod, isDryRun: true, cancellationToken);
        return [.. webhooks.All.Where(webhook => !webhook.Dependents.IsEmpty)];
    }
}
