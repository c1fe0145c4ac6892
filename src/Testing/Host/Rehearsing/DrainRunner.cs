using System.Text.Json.Nodes;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Api.Types.Policy;
using MiniKube.Machinery.Client.Rest;
using MiniKube.Machinery.Cluster.Simulated;
using MiniKube.Testing.Host.Rehearsing.Judging;
using KubeNode = MiniKube.Machinery.Api.Types.Core.Node;

namespace MiniKube.Testing.Host.Rehearsing;

/// <summary>Runs the drains of one upgrade, each as <c>kubectl drain --ignore-daemonsets</c> does. Each starts from the one before.
/// A drain that is blocked is recorded, and then forced.</summary>
internal sealed class DrainRunner(CopyCluster cluster, CopyFacts facts, IEnumerable<RehearsalFault> drains)
{
    private readonly HashSet<string> _nodesToDrain = [.. drains.SelectMany(drain => drain.Nodes)];
    private readonly StartingPods _starting = new(facts);
    private readonly NodeReplacement _replacement = new(cluster);

    /// <summary>The UIDs of the pods that replace forced ones. The dump has no such pod, so their blocks are not recorded.</summary>
    private readonly HashSet<string> _displaced = new(StringComparer.Ordinal);
    private CopySnapshot _before = facts.Original;

    public async Task<FaultRun> RunAsync(RehearsalFault fault, CancellationToken cancellationToken)
    {
        // 1. The new nodes come, and the old ones are cordoned.
        var before = _before;
        var nodes = fault.Nodes.Select(name => facts.Original.Nodes[name]).ToList();
        _nodesToDrain.ExceptWith(fault.Nodes);
        if (fault.ReplacesNodes) await _replacement.AddAsync(nodes, cancellationToken);
        foreach (var node in nodes) await CordonAsync(node.Name, true, cancellationToken);
        var cordoned = await cluster.SettleAsync(0, cancellationToken);

        // 2. The pods are evicted.
        var leaving = fault.Nodes.SelectMany(node => cordoned.PodsByNode[node])
            .Where(pod => pod.IsActive && !CopySnapshot.IsPerNode(pod))
            .ToList();
        var starting = _starting.BeginDrain(before, leaving);
        _starting.Stop(leaving.Where(pod => CopySnapshot.OwnerReferenceOf(pod) is not null && !IsProtected(pod, cordoned)));
        cluster.Admission.Webhooks.HasStarted = _starting.HasStarted;
        var run = await EvictAsync(new FaultRun(fault, before, cordoned, cordoned) { Starting = starting }, leaving, cancellationToken);

        // 3. The nodes are removed, or uncordoned.
        foreach (var node in nodes)
        {
            if (fault.ReplacesNodes) await _replacement.RemoveAsync(node.Name, cancellationToken);
            else await CordonAsync(node.Name, node.Spec?.Unschedulable == true, cancellationToken);
        }

        var after = run.During;
        if (fault.ReplacesNodes) after = await cluster.SettleAsync(0, cancellationToken);
        if (IsShort(before, after)) after = await cluster.SettleAsync(int.MaxValue, cancellationToken);
        if (IsShort(before, after)) after = await cluster.SettleAsync(int.MaxValue, cancellationToken, CopyCluster.AwaitingRetry);
        _before = after;
        return run with { After = after };
    }

    private static bool IsProtected(Pod pod, CopySnapshot snapshot) => Karpenter.Protects(pod, snapshot.Nodes[CopySnapshot.NodeOf(pod)]);

    private static bool IsShort(CopySnapshot before, CopySnapshot now) => before.Workloads
        .Where(pods => !CopySnapshot.IsPerNode(pods.First()))
        .Any(pods => now.Workloads[pods.Key].Count(now.Serves) < pods.Count(before.Serves));

    /// <summary>Evicts in rounds, until the nodes are empty or two rounds in a row have evicted nothing. Then it forces the rest.
    /// </summary>
    private async Task<FaultRun> EvictAsync(FaultRun run, List<Pod> leaving, CancellationToken cancellationToken)
    {
        var blocked = new Dictionary<string, string?>(StringComparer.Ordinal);
        var evictedEarly = new HashSet<string>(StringComparer.Ordinal);
        var during = run.During;
        var isLastRound = false;
        while (leaving.Count > 0)
        {
            blocked.Clear();
            foreach (var pod in leaving)
            {
                if (IsProtected(pod, during)) blocked[pod.Uid] = null;
                else if (await TryEvictAsync(pod, cancellationToken) is { } refusal) blocked[pod.Uid] = refusal;
            }

            var hasEvicted = leaving.RemoveAll(pod => !blocked.ContainsKey(pod.Uid)) > 0;
            if (isLastRound && !hasEvicted) break;
            isLastRound = !hasEvicted;
            during = await SettleAsync(isLastRound ? int.MaxValue : run.Before.Serving, evictedEarly, cancellationToken);
        }

        var forced = leaving.Count == 0 ? during : await ForceAsync(leaving, during, evictedEarly, cancellationToken);
        var recorded = blocked.Where(block => !_displaced.Contains(block.Key)).ToDictionary(StringComparer.Ordinal);
        return run with { Held = during, During = forced, Blocked = recorded, EvictedEarly = evictedEarly };
    }

    /// <summary>Deletes the pods, as an operator, a cloud or an impatient owner does in the end.</summary>
    private async Task<CopySnapshot> ForceAsync(List<Pod> pods, CopySnapshot held, HashSet<string> evictedEarly,
        CancellationToken cancellationToken)
    {
        foreach (var pod in pods.Where(pod => CopySnapshot.OwnerReferenceOf(pod) is not null && held.PodsByUid.ContainsKey(pod.Uid)))
        {
            await cluster.Client.Resource<Pod>().DeleteAsync(pod.Namespace, pod.Name, null, cancellationToken);
            if (held.LacksController(pod)) await cluster.CreateLikeAsync(pod, isDryRun: false, cancellationToken);
        }

        var forced = await SettleAsync(held.Serving, evictedEarly, cancellationToken);
        var replacements = pods.SelectMany(pod => forced.Workloads[held.WorkloadOf(pod)]).Select(pod => pod.Uid);
        _displaced.UnionWith(replacements.Where(uid => !held.PodsByUid.ContainsKey(uid)));
        return forced;
    }

    private async Task<CopySnapshot> SettleAsync(int serving, HashSet<string> evictedEarly, CancellationToken cancellationToken)
    {
        var settled = await cluster.SettleAsync(serving, cancellationToken);
        var hasChanged = await StartWebhooksAsync(settled, evictedEarly, cancellationToken);
        return hasChanged ? await cluster.SettleAsync(int.MaxValue, cancellationToken) : settled;
    }

    /// <summary>Lets time pass for each webhook that has only starting pods. If it needs itself to create pods, the worst case counts:
    /// the next drains evict those pods before they are ready.</summary>
    /// <returns>Whether there was such a webhook.</returns>
    private async Task<bool> StartWebhooksAsync(CopySnapshot during, HashSet<string> evictedEarly, CancellationToken cancellationToken)
    {
        var hasChanged = false;
        foreach (var webhook in facts.Webhooks)
        {
            var backends = during.PodsIn(webhook.Service.Namespace).Where(pod => during.Serves(pod) && webhook.IsServedBy(pod)).ToList();
            if (backends.Count == 0 || backends.Exists(_starting.HasStarted)) continue;
            hasChanged = true;
            if (webhook.Dependents.ContainsKey(during.WorkloadOf(backends[0])))
            {
                foreach (var pod in backends.FindAll(pod => _nodesToDrain.Contains(CopySnapshot.NodeOf(pod))))
                {
                    // A request in flight can still see the evicted pod, so that pod must never count as started.
                    if (evictedEarly.Add(pod.Uid) && await TryEvictAsync(pod, cancellationToken) is null) backends.Remove(pod);
                }
            }

            _starting.Start(backends);
        }

        return hasChanged;
    }

    /// <summary>A pod without an owner is only tried, and stays, because kubectl needs <c>--force</c> to evict it.</summary>
    /// <returns>Why the API server refuses; null if it agrees.</returns>
    private async Task<string?> TryEvictAsync(Pod pod, CancellationToken cancellationToken)
    {
        var eviction = new Eviction
        {
            ApiVersion = "policy/v1",
            Kind = "Eviction",
            Metadata = new() { Name = pod.Name },
            DeleteOptions = CopySnapshot.OwnerReferenceOf(pod) is null ? new() { DryRun = ["All"] } : null,
        };
        try
        {
            await cluster.Client.Resource<Pod>().PostSubresourceAsync(pod.Namespace, pod.Name, "eviction", eviction, cancellationToken);
        }
        catch (StatusException e) when (e.Code is not (503 or 504))
        {
            if (e.IsNotFound) return null;
            return e.IsTooManyRequests && e.Status.Details?.Causes is [{ Message: { } cause }, ..] ? cause : e.Message;
        }

        if (_before.LacksController(pod)) await cluster.CreateLikeAsync(pod, isDryRun: false, cancellationToken);
        return null;
    }

    private Task<KubeNode> CordonAsync(string node, bool isCordoned, CancellationToken cancellationToken)
    {
        var patch = new JsonObject { ["spec"] = new JsonObject { ["unschedulable"] = isCordoned } };
        return cluster.Client.Resource<KubeNode>().PatchAsync(null, node, PatchKind.Merge, patch, null, cancellationToken);
    }
}
