using MiniKube.Machinery.Tracing;

namespace MiniKube.ControlPlane.Scheduler.Framework;

/// <summary>The parts of the queue.</summary>
public enum QueuePlace
{
    Active,
    Backoff,
    Unschedulable,
    Gated,
    InFlight,
}

/// <summary>A pod in the queue. Only the queue changes its state, under its lock. Its times come from the steady clock.</summary>
public sealed class QueuedPod(PodInfo pod, DateTimeOffset added)
{
    public PodInfo Pod { get; internal set; } = pod;

    /// <summary>When it was added to the queue for the first time.</summary>
    public DateTimeOffset Added { get; } = added;

    /// <summary>When it was added, or last rejected.</summary>
    public DateTimeOffset Since { get; internal set; } = added;

    /// <summary>The number of attempts to schedule it.</summary>
    public int Attempts { get; internal set; }

    /// <summary>The plugins that rejected it last. Empty after an error.</summary>
    public IReadOnlySet<string> RejectedBy { get; internal set; } = new HashSet<string>();

    public QueuePlace Place { get; internal set; }

    /// <summary>The step of a trace that brought the pod, or the latest change of its spec.</summary>
    internal TraceStep? Cause { get; set; } = TraceStep.Current;

    /// <summary>The number of the last event before the pod was taken from the queue.</summary>
    internal long PoppedAt { get; set; }

    /// <summary>Cancelled when the pod is removed from the queue. Null if it has never had to wait.</summary>
    internal CancellationTokenSource? Removal { get; set; }

    /// <summary>The end of the back-off if <see cref="Place"/> is Backoff.</summary>
    internal DateTimeOffset BackoffUntil { get; set; }
}
