namespace MiniKube.Node.Kubelet.Model;

/// <summary>Why the node ended or refused a pod.</summary>
public sealed record PodFailure(string Reason, string Message)
{
    /// <summary>The reason when the node needs what the pod uses, or the pod uses more than it may.</summary>
    public const string Evicted = "Evicted";

    /// <summary>The reason when the node shuts down.</summary>
    public const string Terminated = "Terminated";

    /// <summary>The reason when a critical pod needs the room.</summary>
    public const string Preempting = "Preempting";

    /// <summary>The reason when <c>activeDeadlineSeconds</c> have passed.</summary>
    public const string DeadlineExceeded = "DeadlineExceeded";

    /// <summary>The longest grace period that the pod gets.</summary>
    public long MaxGraceSeconds { get; init; } = long.MaxValue;

    /// <summary>Whether a soft threshold has caused the eviction, so that the pod gets its grace period.</summary>
    public bool IsSoft { get; init; }

    /// <summary>Whether the node is the cause, not the pod. Jobs can choose not to count such failures.</summary>
    public bool IsDisruption { get; init; }

    /// <summary>The message of the condition DisruptionTarget.</summary>
    public string DisruptionMessage => Reason == Preempting ? "Pod was preempted by Kubelet to accommodate a critical pod." : Message;

    /// <summary>One of <see cref="EvictionSignals"/> for a new eviction; otherwise null.</summary>
    public string? Signal { get; init; }
}
