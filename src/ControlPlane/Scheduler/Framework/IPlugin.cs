namespace MiniKube.ControlPlane.Scheduler.Framework;

/// <summary>A scheduling policy. It implements the interfaces of its extension points. Each profile has one instance. Filter and Score are
/// called for several nodes at the same time, everything else by one thread. The scheduler does not keep all fields of pods: see
/// <see cref="PodInfo"/>.</summary>
public interface IPlugin
{
    string Name { get; }
}

/// <summary>Sorts the queue, except that namespaces take turns within a priority. A profile has exactly one such plugin,
/// and it is the same in all profiles.</summary>
public interface IQueueSortPlugin : IPlugin
{
    /// <summary>Less than zero if <paramref name="a"/> is scheduled first.</summary>
    int Compare(QueuedPod a, QueuedPod b);
}

/// <summary>Keeps a pod out of the queue until it is ready to be scheduled.</summary>
public interface IPreEnqueuePlugin : IPlugin
{
    PluginStatus PreEnqueue(PodInfo pod);
}

/// <summary>
/// Names the events that may make a pod schedulable that the plugin rejected. If a plugin has no hints, every event causes a retry.
/// </summary>
public interface IEventHintPlugin : IPlugin
{
    IReadOnlyList<EventHint> Hints { get; }
}

/// <summary>Prepares the filtering of nodes, or rejects the pod before.</summary>
public interface IPreFilterPlugin : IPlugin
{
    PreFilterResult PreFilter(CycleState state, PodInfo pod, ClusterSnapshot snapshot);
}

/// <param name="Nodes">The only nodes that have to be evaluated. Null for all.</param>
public sealed record PreFilterResult(PluginStatus Status, IReadOnlySet<string>? Nodes = null)
{
    public static PreFilterResult Continue { get; } = new(PluginStatus.Success);

    public static PreFilterResult Skip { get; } = new(PluginStatus.Skip);
}

/// <summary>Checks whether a node can run the pod.</summary>
public interface IFilterPlugin : IPlugin
{
    PluginStatus Filter(CycleState state, PodInfo pod, NodeInfo node);
}

/// <summary>Tries to make the pod schedulable, for example by preemption. Called if no node can run it.</summary>
public interface IPostFilterPlugin : IPlugin
{
    ValueTask<PostFilterResult> PostFilterAsync(CycleState state, PodInfo pod, FilterDiagnosis diagnosis,
        CancellationToken cancellationToken);
}

/// <param name="NominatedNode">The node on which the pod will fit soon. Null if there is none, empty to clear an earlier
/// nomination.</param>
/// <param name="Writes">The requests that make room for the pod. Other pods are scheduled while they run.</param>
public sealed record PostFilterResult(PluginStatus Status, string? NominatedNode, Task? Writes = null);

/// <summary>Prepares the scoring of the nodes that can run the pod.</summary>
public interface IPreScorePlugin : IPlugin
{
    /// <param name="snapshot">All nodes. The pods of a full node still count for its zone.</param>
    PluginStatus PreScore(CycleState state, PodInfo pod, IReadOnlyList<NodeInfo> nodes, ClusterSnapshot snapshot);
}

/// <summary>Scores the nodes that can run the pod.</summary>
public interface IScorePlugin : IPlugin
{
    /// <summary>Any number. After <see cref="Normalize"/> it is between 0 and 100.</summary>
    long Score(CycleState state, PodInfo pod, NodeInfo node);

    void Normalize(CycleState state, PodInfo pod, Span<long> scores)
    {
    }
}

/// <summary>Reserves resources for the pod on the chosen node.</summary>
public interface IReservePlugin : IPlugin
{
    PluginStatus Reserve(CycleState state, PodInfo pod, string node);

    /// <summary>Undoes Reserve. It is also called if Reserve failed. Plugins are called in reverse order.</summary>
    void Unreserve(CycleState state, PodInfo pod, string node);
}

/// <summary>Allows, rejects or delays the binding of a pod.</summary>
public interface IPermitPlugin : IPlugin
{
    /// <returns>The timeout applies to <see cref="PluginCode.Wait"/>.</returns>
    (PluginStatus Status, TimeSpan Timeout) Permit(CycleState state, PodInfo pod, string node);
}

/// <summary>Does work that must be complete before the pod is bound.</summary>
public interface IPreBindPlugin : IPlugin
{
    /// <summary>Skip if there is nothing to do for this pod.</summary>
    PluginStatus PreBindPreFlight(CycleState state, PodInfo pod, string node) => PluginStatus.Success;

    /// <summary>Whether PreBind may wait for another component. Such pods do not count towards the limit of running bindings.</summary>
    bool MayWait(CycleState state, PodInfo pod, string node) => !PreBindPreFlight(state, pod, node).IsSkip;

    ValueTask<PluginStatus> PreBindAsync(CycleState state, PodInfo pod, string node, CancellationToken cancellationToken);
}

/// <summary>Binds the pod to the node. Plugins are called until one does not return Skip.</summary>
public interface IBindPlugin : IPlugin
{
    ValueTask<PluginStatus> BindAsync(CycleState state, PodInfo pod, string node, CancellationToken cancellationToken);
}

/// <summary>Called after the pod was bound.</summary>
public interface IPostBindPlugin : IPlugin
{
    void PostBind(CycleState state, PodInfo pod, string node);
}
