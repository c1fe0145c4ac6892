using System.Text.Json.Nodes;
using MiniKube.ControlPlane.ControllerManager;
using MiniKube.ControlPlane.ControllerManager.Controllers.NodeLifecycle;
using MiniKube.ControlPlane.ControllerManager.Controllers.TaintEviction;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Quantities;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Api.Types.Policy;
using MiniKube.Machinery.Client.Rest;
using MiniKube.Machinery.Cluster.Simulated;
using MiniKube.Testing.Host.Journal;
using KubeNode = MiniKube.Machinery.Api.Types.Core.Node;

namespace MiniKube.Testing.Host.Rehearsing;

/// <summary>Brings faults about in the copy, and observes what follows.</summary>
internal sealed class FaultRunner(CopyCluster cluster, TimeProvider time)
{
    private const string ControlPlaneRole = WellKnownLabels.NodeRolePrefix + "control-plane";

    /// <summary>The settings of a real controller manager, from which times are computed.</summary>
    private static readonly ControllerManagerOptions Usual = new();

    /// <summary>In repeated attempts, lets the replacement of one pod reach the scheduler before the next.</summary>
    private static readonly TimeSpan Spacing = TimeSpan.FromMilliseconds(5);

    /// <summary>Starts from the saved copy, and restores it afterwards.</summary>
    /// <param name="attempt">Decides the order of the evictions: the largest pods first, then the smallest first, then at random.</param>
    public async Task<Trial> LoseAsync(RehearsalFault fault, Moment before, int attempt, CancellationToken cancellationToken)
    {
        var (sequence, lost) = (cluster.Journal.Sequence, fault.Nodes.Select(name => before.Nodes[name]).Where(n => n.IsReady).ToList());
        foreach (var node in lost) await SilenceAsync(node, cancellationToken);
        var losesControlPlane = LosesControlPlane(before, lost);
        if (!losesControlPlane) await cluster.StartWorkersAsync(cancellationToken);
        var tainted = losesControlPlane
            ? await cluster.ReadAsync(cancellationToken)
            : await cluster.RestAsync(0, cancellationToken);
        var evictions = EvictionTimes(tainted, lost);
        foreach (var pod in InOrder(evictions.Keys.Select(uid => tainted.PodsByUid[uid]), attempt).OrderBy(pod => evictions[pod.Uid]))
        {
            await cluster.Store.PutAsync(Evicted(pod), cancellationToken);
            if (before.LacksController(pod)) await StandInAsync(pod, cancellationToken);
            if (attempt > 0) await Task.Delay(Spacing, time, cancellationToken);
        }

        var after = evictions.Count == 0 ? tainted : await cluster.RestAsync(before.Serving, cancellationToken);
        if (RefusalsAfter(sequence).Count > 0)
            after = await cluster.RestAsync(before.Serving, cancellationToken, CopyCluster.AwaitingRetry);
        var refusals = RefusalsAfter(sequence);
        await cluster.RestoreAsync(lost.Select(node => node.Name), cancellationToken);
        return new(fault, before, after, after) { Evictions = evictions, Refusals = refusals, LosesControlPlane = losesControlPlane };
    }

    /// <summary>Drains a node as <c>kubectl drain --ignore-daemonsets</c> does, and uncordons it. Pods without a controller stay.</summary>
    public async Task<Trial> DrainAsync(RehearsalFault fault, Moment before, CancellationToken cancellationToken)
    {
        var (sequence, node) = (cluster.Journal.Sequence, before.Nodes[fault.Nodes[0]]);
        await CordonAsync(node.Name, true, cancellationToken);
        var during = await cluster.RestAsync(0, cancellationToken);
        var leaving = during.Pods.FindAll(pod => Moment.NodeOf(pod) == node.Name && pod is { IsActive: true, ControllerRef: not null }
            && !Moment.IsPerNode(pod));
        var blocked = new Dictionary<string, string>(StringComparer.Ordinal);
        for (var isLastRound = false; leaving.Count > 0;)
        {
            blocked.Clear();
            foreach (var pod in leaving)
            {
                if (await TryEvictAsync(pod, cancellationToken) is { } refusal) blocked[pod.Uid] = refusal;
                else if (before.LacksController(pod)) await StandInAsync(pod, cancellationToken);
            }

            var hasEvicted = leaving.RemoveAll(pod => !blocked.ContainsKey(pod.Uid)) > 0;
            if (isLastRound && !hasEvicted) break;
            isLastRound = !hasEvicted;
            during = await cluster.RestAsync(isLastRound ? int.MaxValue : before.Serving, cancellationToken);
        }

        await CordonAsync(node.Name, node.Spec?.Unschedulable == true, cancellationToken);
        var after = IsShort(during) ? await cluster.RestAsync(int.MaxValue, cancellationToken) : during;
        if (IsShort(after)) after = await cluster.RestAsync(int.MaxValue, cancellationToken, CopyCluster.AwaitingRetry);
        return new(fault, before, during, after) { Blocked = blocked, Refusals = RefusalsAfter(sequence) };

        bool IsShort(Moment moment) =>
            before.Workloads.Any(pods => moment.Workloads[pods.Key].Count(moment.Serves) < pods.Count(before.Serves));
    }

    public static bool IsOfControlPlane(KubeNode node) => node.Labels.ContainsKey(ControlPlaneRole);

    /// <summary>From three nodes on, each is taken to have a member of etcd.</summary>
    private static bool LosesControlPlane(Moment before, List<KubeNode> lost)
    {
        var all = before.Nodes.Values.Where(IsOfControlPlane).ToList();
        var left = all.Count(node => node.IsReady && !lost.Contains(node));
        return lost.Exists(all.Contains) && (all.Count < 3 ? left == 0 : left <= all.Count / 2);
    }

    /// <summary>The node controller notices a loss after its grace period, and taints the nodes of a zone one after the other.</summary>
    private static Dictionary<string, TimeSpan> EvictionTimes(Moment tainted, List<KubeNode> lost)
    {
        var times = new Dictionary<string, TimeSpan>(StringComparer.Ordinal);
        var pods = tainted.Pods.ToLookup(Moment.NodeOf, StringComparer.Ordinal);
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
        await cluster.Store.PutAsync(Takeover.Killed(node) with { Status = status }, cancellationToken);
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

    /// <summary>Creates a pod like one whose controller the copy lacks. It takes room, and shows whether there is any.</summary>
    private async Task StandInAsync(Pod pod, CancellationToken cancellationToken)
    {
        var metadata = new ObjectMeta
        {
            Namespace = pod.Namespace,
            GenerateName = pod.Name[..Math.Min(pod.Name.Length, 50)] + "-",
            Labels = pod.Labels,
            Annotations = pod.Annotations,
            OwnerReferences = pod.Metadata!.OwnerReferences,
        };
        try
        {
            var spec = pod.Spec! with { NodeName = null, Priority = null, PreemptionPolicy = null };
            await cluster.Client.Resource<Pod>().CreateAsync(new Pod { Metadata = metadata, Spec = spec }, cancellationToken);
        }
        catch (StatusException)
        {
            // The journal has the reason.
        }
    }

    /// <returns>Why the API server refuses; null if the pod is evicted.</returns>
    private async Task<string?> TryEvictAsync(Pod pod, CancellationToken cancellationToken)
    {
        var eviction = new Eviction { ApiVersion = "policy/v1", Kind = "Eviction", Metadata = new() { Name = pod.Name } };
        try
        {
            await cluster.Client.Resource<Pod>().PostSubresourceAsync(pod.Namespace, pod.Name, "eviction", eviction, cancellationToken);
            return null;
        }
        catch (StatusException e)
        {
            return e.IsNotFound ? null
                : e.IsTooManyRequests && e.Status.Details?.Causes is [{ Message: { } cause }, ..] ? cause
                : e.Message;
        }
    }

    private Task<KubeNode> CordonAsync(string node, bool isCordoned, CancellationToken cancellationToken) =>
        cluster.Client.Resource<KubeNode>().PatchAsync(null, node, PatchKind.Merge,
            new JsonObject { ["spec"] = new JsonObject { ["unschedulable"] = isCordoned } }, null,
            cancellationToken);

    private List<JournalEntry> RefusalsAfter(long sequence) => cluster.Journal.Writes(sequence)
        .FindAll(write => write is { Verb: "create", Resource: "pods", Subresource: "", Code: 403 or 422, Message: not null });
}
