using System.Collections.Frozen;
using MiniKube.Machinery.Cluster.Processes;

namespace MiniKube.Machinery.Cluster.Status;

/// <summary>The status of one process at one moment.</summary>
public sealed record ProcessStatus
{
    /// <summary>The state of a process that cannot be observed at the moment.</summary>
    internal const string UnknownState = "unknown";

    /// <summary>The state of a process whose machine does not respond.</summary>
    internal const string UnreachableState = "unreachable";

    public required ProcessSpec Process { get; init; }

    /// <summary>The name of its machine; empty unless the cluster consists of machines.</summary>
    public string Machine { get; init; } = "";

    /// <summary>Whether it is on another machine. Of its <see cref="Process"/>, only the name, kind and address are known then.</summary>
    public bool IsRemote { get; init; }

    /// <summary>Null if it is not running.</summary>
    public int? Pid { get; init; }

    /// <summary>
    /// <c>running</c>, <c>paused</c>, <c>stopped</c> (on purpose), <c>failed</c> (ended by itself) or <c>absent</c> (never started).
    /// On a machine that does not report: <c>unreachable</c>, or <c>unknown</c> if it seems to run.
    /// </summary>
    public required string State { get; init; }

    /// <summary>When <c>mk</c> has stopped or paused it; null in other states.</summary>
    public DateTimeOffset? StateSince { get; init; }

    /// <summary>The cuts and disk faults that affect it while it runs.</summary>
    public IReadOnlyList<Fault> Faults { get; init; } = [];

    public TimeSpan? Uptime { get; init; }

    public int Restarts { get; init; }

    /// <summary>Why it last ended by itself; empty if it never did.</summary>
    public string LastFailure { get; init; } = "";

    /// <summary>Percent of one core during the sample; null without a sample.</summary>
    public double? CpuPercent { get; init; }

    public long? ResidentBytes { get; init; }

    /// <summary>The resident memory, with each shared page divided among the processes that share it (PSS). Null if it cannot be read:
    /// that takes root for the processes of another user.</summary>
    public long? ProportionalBytes { get; init; }

    /// <summary><c>leader</c>, <c>standby</c>, <c>follower</c> or <c>learner</c>, of the store with its term: <c>leader (term 3)</c>. Empty
    /// if it has no role or the role is unknown.</summary>
    public string Role { get; init; } = "";

    public bool IsLeader => Role.StartsWith("leader", StringComparison.Ordinal);

    public bool IsHealthy => Reason.Length == 0;

    /// <summary>Why it is not healthy; empty if it is.</summary>
    public string Reason { get; init; } = "";

    /// <summary>Numbers from its metrics, such as <c>logIndex</c>. <c>mk watch</c> reads those of all processes, others only those of the
    /// store.</summary>
    public IReadOnlyDictionary<string, double> Numbers { get; init; } = FrozenDictionary<string, double>.Empty;
}
