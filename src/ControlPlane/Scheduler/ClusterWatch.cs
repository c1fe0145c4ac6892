using Microsoft.Extensions.Logging;
using MiniKube.ControlPlane.Scheduler.Cache;
using MiniKube.ControlPlane.Scheduler.Framework;
using MiniKube.ControlPlane.Scheduler.Logging;
using MiniKube.ControlPlane.Scheduler.Queue;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Client.Informers;

namespace MiniKube.ControlPlane.Scheduler;

/// <summary>
/// Applies the events of the informers to the cache and the queue. It also does so while another scheduler leads, so that this one can take
/// over at once.
/// </summary>
public sealed class ClusterWatch(ClusterCache cache, SchedulingQueue queue, Func<PodInfo, bool> isOurs, ILogger log)
{
    public void Attach(SharedInformer<Node> nodes, SharedInformer<PodInfo> pods)
    {
        nodes.AddHandler(NodeAdded, NodeUpdated, NodeDeleted);
        pods.AddHandler(PodAdded, PodUpdated, PodDeleted);
    }

    public void NodeAdded(Node node)
    {
        if (SetNode(node)) queue.Note(new ClusterChange(ClusterEvent.NodeAdd, node));
    }

    public void NodeUpdated(Node before, Node after)
    {
        // The cache gets every change, because scores also depend on fields that do not make events, such as the images of the node.
        if (SetNode(after)) queue.Note(new ClusterChange(ClusterChange.OfNode(before, after), after));
    }

    public void NodeDeleted(Node node)
    {
        cache.RemoveNode(node.Name);
        queue.Note(new ClusterChange(ClusterEvent.NodeDelete, node));
    }

    public void PodAdded(PodInfo pod)
    {
        if (IsPlaced(pod)) Place(pod);
        else if (Waits(pod)) queue.AddOrUpdate(pod);
    }

    public void PodUpdated(PodInfo before, PodInfo after)
    {
        if (IsPlaced(after)) Place(after, IsPlaced(before) ? before : null);
        else if (IsPlaced(before) || !Waits(after)) PodDeleted(after);
        else if (!cache.IsAssumed(after.Uid)) queue.AddOrUpdate(after);
    }

    public void PodDeleted(PodInfo pod)
    {
        var held = cache.RemovePod(pod.Uid);
        queue.Remove(pod.Uid);
        if (held) queue.Note(new ClusterChange(ClusterEvent.PodDeleted, Pod: pod));
    }

    private static bool IsPlaced(PodInfo pod) => pod.NodeName is not null && !pod.IsTerminal;

    private bool Waits(PodInfo pod) => pod.NodeName is null && !pod.IsTerminal && !pod.IsBeingDeleted && isOurs(pod);

    private void Place(PodInfo pod, PodInfo? before = null)
    {
        var counts = cache.SetPod(pod);
        queue.Remove(pod.Uid);
        // A pod that is bound to a node that does not exist does not affect others.
        if (!counts) return;
        var change = before is null ? ClusterEvent.PodAssigned : Difference(before, pod);
        if (change != ClusterEvent.None) queue.Note(new ClusterChange(change, Pod: pod));
    }

    /// <summary>The changes that may help waiting pods: a smaller request, or other labels. Most status updates change neither.</summary>
    private static ClusterEvent Difference(PodInfo before, PodInfo after)
    {
        var change = ClusterEvent.None;
        if (after.Requests.MilliCpu < before.Requests.MilliCpu || after.Requests.Memory < before.Requests.Memory)
            change |= ClusterEvent.PodScaledDown;
        if (!before.Labels.SequenceEqual(after.Labels)) change |= ClusterEvent.PodLabel;
        return change;
    }

    private bool SetNode(Node node)
    {
        try
        {
            cache.SetNode(node);
            return true;
        }
        catch (FormatException e)
        {
            SchedulerLog.Unreadable(log, "Node", node.Name, e.Message);
            return false;
        }
    }
}
