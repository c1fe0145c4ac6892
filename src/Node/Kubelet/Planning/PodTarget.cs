using MiniKube.Node.Kubelet.Model;

namespace MiniKube.Node.Kubelet.Planning;

/// <summary>What is wanted of a pod on this node, as last heard.</summary>
/// <param name="Removed">The API server does not know it any more: end it and leave nothing.</param>
/// <param name="Failure">The node refuses or ends it, and why.</param>
public sealed record PodTarget(Pod Pod, bool Removed = false, PodFailure? Failure = null)
{
    /// <summary>Set while <c>Pod</c> has the resources that it was granted earlier, because the node cannot grant the new ones.</summary>
    public PendingResize? Pending { get; init; }

    /// <summary>Whether the pod is to be ended, whatever its containers do.</summary>
    public bool MustEnd => Removed || Failure is not null || Pod.IsBeingDeleted || Pod.IsTerminal;

    /// <summary>Whether nothing of it is to stay on the node once it has ended.</summary>
    public bool MustVanish => Removed || Pod.IsBeingDeleted;

    public bool IsEvicted => Failure?.Reason == PodFailure.Evicted;

    public bool IsEvictedAtOnce => Failure is { Reason: PodFailure.Evicted, IsSoft: false };

    /// <summary>Seconds for the preStop hook and the stop signal together. The signal always gets <see cref="MinimumGrace"/>.
    /// </summary>
    public long GraceSeconds
    {
        get
        {
            var grace = Math.Min(Pod.GracePeriodSeconds, Failure?.MaxGraceSeconds ?? long.MaxValue);
            return IsEvictedAtOnce ? 1 : Math.Clamp(grace, 1, MaxGraceSeconds);
        }
    }

    /// <summary>Even a hurried end leaves processes this many seconds.</summary>
    public const long MinimumGrace = 2;

    private long MaxGraceSeconds { get; init; } = long.MaxValue;

    /// <summary>The target with the grace period that the guards leave to a removed pod.</summary>
    public PodTarget LimitedBy(IEnumerable<IPodGuard> guards) =>
        Removed ? this with { MaxGraceSeconds = guards.Select(g => g.MaxGraceSecondsAfterRemoval(Pod)).Append(long.MaxValue).Min() } : this;
}
