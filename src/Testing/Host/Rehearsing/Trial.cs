using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Cluster.Simulated;
using MiniKube.Testing.Host.Journal;

namespace MiniKube.Testing.Host.Rehearsing;

/// <summary>What was seen of one fault.</summary>
/// <param name="During">At rest, with the nodes lost or the node drained.</param>
/// <param name="After">At rest after the drained node is back. Lost nodes stay lost, so for them it is <paramref name="During"/>.</param>
internal sealed record Trial(RehearsalFault Fault, Moment Before, Moment During, Moment After)
{
    /// <summary>By the UID of each pod on a lost node, when it would have been evicted, counted from the loss.</summary>
    public Dictionary<string, TimeSpan> Evictions { get; init; } = [];

    /// <summary>By UID, why the API server has refused to evict a pod.</summary>
    public Dictionary<string, string> Blocked { get; init; } = [];

    /// <summary>The creations of pods that the API server has refused.</summary>
    public List<JournalEntry> Refusals { get; init; } = [];

    public bool LosesControlPlane { get; init; }

    /// <summary>The pods that controllers have made because of the fault.</summary>
    public List<Pod> NewPods => field ??= During.Pods.FindAll(pod => !Before.PodsByUid.ContainsKey(pod.Uid) && !Moment.IsPerNode(pod));

    private HashSet<string> Struck => field ??= new(Fault.Nodes, StringComparer.Ordinal);

    public bool IsStruck(Pod pod) => Struck.Contains(Moment.NodeOf(pod));

    /// <summary>Whether a pod of <see cref="Before"/> is still there, on a node that lives.</summary>
    public bool Survives(Pod pod) => During.PodsByUid.GetValueOrDefault(pod.Uid) is { IsActive: true } same && !During.IsOnDeadNode(same);

    /// <summary>Whether a pod of <see cref="Before"/> has been removed from a node that the fault has spared.</summary>
    public bool IsPreempted(Pod pod) => !IsStruck(pod) && Before.Serves(pod) && !Survives(pod);
}
