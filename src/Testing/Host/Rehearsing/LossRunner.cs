using MiniKube.ControlPlane.ControllerManager;
using MiniKube.ControlPlane.ControllerManager.Controllers.NodeLifecycle;
using MiniKube.ControlPlane.ControllerManager.Controllers.TaintEviction;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Quantities;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Cluster.Simulated;
using MiniKube.Testing.Host.Rehearsing.Judging;
using KubeNode = MiniKube.Machinery.Api.Types.Core.Node;

namespace MiniKube.Testing.Host.Rehearsing;

/// <summary>Loses nodes in the copy. To skip time, it writes what the node controller and the eviction by taints would write minutes later,
/// and computes when with their own rules.</summary>
internal sealed class LossRunner(CopyCluster cluster, CopyFacts facts, TimeProvider time)
{
    /// <summary>The settings of a real controller manager, from which times are computed.</summary>
    private static readonly ControllerManagerOptions Usual = new();

    /// <summary>In repeated attempts, lets the replacement of one pod reach the scheduler before the next.</summary>
    private static readonly TimeSpan Spacing = TimeSpan.FromMilliseconds(5);

    /// <summary>Starts from the saved copy, and restores it afterwards.</summary>
    /// <param name="attempt">Decides the order of the evictions: the largest pods first, then the smallest first, then at random.</param>
    public async Task<FaultRun> RunAsync(RehearsalFault fault, int attempt, CancellationToken cancellationToken)
    {
        // 1. The nodes fall silent.
        var before = facts.Original;
        var lost = fault.Nodes.Select(name => before.Nodes[name]).Where(node => node.IsReady).ToList();
        foreach (var node in lost) await SilenceAsync(node, cancellationToken);

        // 2. The node controller taints them. Without a control plane, nothing more happens.
        var hasControlPlane = facts.ControlPlane.WhyDown(fault.Nodes) is null;
        if (hasControlPlane) await cluster.StartWorkersAsync(cancellationToken);
        var tainted = hasControlPlane ? await cluster.SettleAsync(0, cancellationToken) : await cluster.ReadAsync(cancellationToken);

        // 3. Their pods are evicted and replaced.
        var evictions = EvictionTimes(tainted, lost);
        var evicted = InOrder(evictions.Keys.Select(uid => tainted.PodsByUid[uid]), attempt).OrderBy(pod => evictions[pod.Uid]);
        foreach (var pod in evicted)
        {
            await cluster.Store.PutAsync(Evicted(pod), cancellationToken);
            if (before.LacksController(pod)) await cluster.CreateLikeAsync(pod, isDryRun: false, cancellationToken);
            if (attempt > 0) await Task.Delay(Spacing, time, cancellationToken);
        }

        var after = evictions.Count == 0 ? tainted : await cluster.SettleAsync(before.Serving, cancellationToken);
        if (hasControlPlane && after.Refusals.Values.Any(refusal => refusal.By == Refuser.Quota))
            after = await cluster.SettleAsync(before.Serving, cancellationToken, CopyCluster.AwaitingRetry);

        await cluster.RestoreAsync(lost.Select(node => node.Name), cancellationToken);
        return new FaultRun(fault, before, after, after) { Evictions = evictions };
    }

    /// <summary>The node controller notices a loss after its grace period, and taints the nodes of a zone one after the other.</summary>
    private static Dictionary<string, TimeSpan> EvictionTimes(CopySnapshot tainted, List<KubeNode> lost)
    {
        var times = new Dictionary<string, TimeSpan>(StringComparer.Ordinal);
        var pods = tainted.Pods.ToLookup(CopySnapshot.NodeOf, StringComparer.Ordinal);
        foreach (var node in lost.Select(node => tainted.Nodes[node.Name]).Where(NodeTaintPlan.HasNoExecute))
        {
            var others = lost.Count(other => EvictionPace.ZoneOf(other) == EvictionPace.ZoneOf(node)) - 1;
            var pace = EvictionPace.For(node, tainted.Nodes.Values, Usual);
            var taintedAt = DateTimeOffset.UnixEpoch + Usual.NodeMonitorGracePeriod
                + (pace.Stopped ? TimeSpan.Zero : pace.Pause * others / 2);
            Taint[] taint = [new() { Key = Taints.Unreachable, Effect = Taints.NoExecute, TimeAdded = taintedAt }];
            foreach (var pod in pods[node.Name].Where(pod => pod.IsActive))
            {
                if (EvictionDeadline.For(pod, taint, taintedAt) is { } deadline)
                    times[pod.Uid] = (deadline > taintedAt ? deadline : taintedAt) - DateTimeOffset.UnixEpoch;
            }
        }

        return times;
    }

    private static IEnumerable<Pod> InOrder(IEnumerable<Pod> pods, int attempt)
    {
        var random = new Random(attempt);
        var bySize = pods.OrderBy(pod => PodResources.Requests(pod).GetValueOrDefault("cpu", Quantity.Zero))
            .ThenBy(pod => PodResources.Requests(pod).GetValueOrDefault("memory", Quantity.Zero));
        return attempt switch
        {
            0 => bySize.Reverse(),
            1 => bySize,
            _ => bySize.ToList().OrderBy(_ => random.Next()),
        };
    }

    /// <summary>Skips the grace period of the node controller, which then taints the node and marks its pods.</summary>
    private async Task SilenceAsync(KubeNode node, CancellationToken cancellationToken)
    {
        var status = node.Status! with { Conditions = NodeConditionPlan.WhenSilent(node, time.GetUtcNow()) };
        await cluster.Store.PutAsync(ObjectAdapter.Killed(node) with { Status = status }, cancellationToken);
        await cluster.Simulator.WaitForNodeAsync(node.Name, isAlive: false, cancellationToken);
    }

    /// <summary>The pod as it is some time after its eviction: its grace period is over, and no kubelet has confirmed its end.</summary>
    private Pod Evicted(Pod pod)
    {
        var due = time.GetUtcNow().PlusSeconds(-pod.SpecGracePeriodSeconds - 1);
        var target = new PodCondition { Type = DisruptionTarget.Type, Status = "True", Reason = "DeletionByTaintManager" };
        return pod with
        {
            Metadata = pod.Metadata! with { DeletionTimestamp = due, DeletionGracePeriodSeconds = pod.SpecGracePeriodSeconds },
            Status = pod.Status! with { Conditions = [.. pod.Status.Conditions ?? [], target] },
        };
    }
}
