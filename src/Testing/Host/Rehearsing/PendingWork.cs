using MiniKube.ControlPlane.ControllerManager.Controllers.Disruption;
using MiniKube.ControlPlane.ControllerManager.Controllers.NodeLifecycle;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Apps;
using MiniKube.Machinery.Api.Types.Batch;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Api.Types.Policy;
using KubeNode = MiniKube.Machinery.Api.Types.Core.Node;

namespace MiniKube.Testing.Host.Rehearsing;

/// <summary>Finds the objects that a component has yet to act on. That decides how long a rehearsal waits. Pure.</summary>
internal sealed class PendingWork(CopySnapshot snapshot)
{
    public HashSet<string> Uids()
    {
        var owned = snapshot.Pods.ToLookup(pod => pod.ControllerRef?.Uid ?? "", StringComparer.Ordinal);
        IEnumerable<IKubeObject> waiting =
        [
            .. snapshot.Pods.Where(IsPending),
            .. snapshot.Nodes.Values.Where(AwaitsTaint),
            .. snapshot.Owners.Values.Where(owner => IsPending(owner, owned[owner.Uid])),
            .. snapshot.Budgets.Where(IsPending),
        ];
        return [.. waiting.Select(o => o.Uid)];
    }

    private static bool IsUnseen(IKubeObject changed, long? observed) => (observed ?? 0) < changed.Metadata?.Generation;

    private bool IsPending(IKubeObject owner, IEnumerable<Pod> pods)
    {
        if (owner.IsBeingDeleted || snapshot.Refusals.ContainsKey(owner.Uid)) return false;
        return owner switch
        {
            Deployment deployment => IsUnseen(owner, deployment.Status?.ObservedGeneration),
            DaemonSet set => IsUnseen(owner, set.Status?.ObservedGeneration),
            ReplicaSet set => pods.Count(pod => pod.IsActive) != set.Spec?.Replicas,
            ReplicationController set => pods.Count(pod => pod.IsActive) != set.Spec?.Replicas,
            StatefulSet set when IsUnseen(owner, set.Status?.ObservedGeneration) => true,
            StatefulSet set => pods.Count() < set.Spec?.Replicas && pods.All(pod => pod.IsReady),
            Job job => pods.Count(pod => pod.IsActive) != (job.Status?.Active ?? 0),
            _ => false,
        };
    }

    private bool IsPending(PodDisruptionBudget budget)
    {
        if (budget.Status is not { Conditions.Count: > 0 } status) return true;
        if (status is not { DisruptionsAllowed: 0, ExpectedPods: > 0 }) return false;
        if (DisruptionPlan.FailureOf(budget) is not null) return false;
        return snapshot.PodsOf(budget).Count(snapshot.Serves) > status.CurrentHealthy;
    }

    private bool AwaitsTaint(KubeNode node)
    {
        if (!ObjectAdapter.IsDead(node) || NodeTaintPlan.HasNoExecute(node)) return false;
        var nodes = snapshot.Nodes.Values;
        return !EvictionPace.AllZonesAreDown(nodes) && !EvictionPace.For(node, nodes, new()).Stopped;
    }

    private bool IsPending(Pod pod)
    {
        if (CopySnapshot.IsUnplaced(pod)) return pod.Condition("PodScheduled") is null || pod.Status?.NominatedNodeName is { Length: > 0 };
        if (!snapshot.Nodes.ContainsKey(CopySnapshot.NodeOf(pod))) return false;
        if (snapshot.IsOnDeadNode(pod)) return pod.IsReady && NodeConditionPlan.IsMarkedSilent(snapshot.Nodes[CopySnapshot.NodeOf(pod)]);
        if (pod.IsBeingDeleted) return !pod.IsTerminal || pod.GracePeriodSeconds > 0;
        if (pod.IsTerminal || pod.IsReady) return false;
        if (DiskAttachment.IsWaiting(pod)) return pod.Phase != PodPhase.Running;
        return !pod.Annotations.ContainsKey(ObjectAdapter.NeverReady);
    }
}
