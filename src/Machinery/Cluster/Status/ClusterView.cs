using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.Machinery.Cluster.Status;

/// <summary>The whole cluster at one moment, as <c>mk watch</c> and the console show it.</summary>
/// <param name="Connections">Open TCP connections between processes.</param>
/// <param name="Problems">What does not work at the moment, most severe first.</param>
/// <param name="Changes">What has happened since the view before this one.</param>
public sealed record ClusterView(
    DateTimeOffset Time, IReadOnlyList<ProcessStatus> Processes, IReadOnlyList<Connection> Connections, IReadOnlyList<Problem> Problems,
    IReadOnlyList<Change> Changes)
{
    /// <summary>Empty unless the cluster consists of machines. <see cref="Processes"/> then has those of all of them.</summary>
    public IReadOnlyList<MachineStatus> Machines { get; init; } = [];

    /// <summary>They may have no more than <see cref="NodeStrain.Essentials"/>.</summary>
    internal IReadOnlyList<Node> Nodes { get; init; } = [];
}

/// <param name="From">The process that connected.</param>
/// <param name="Count">How many connections are open.</param>
public sealed record Connection(string From, string To, int Count);

/// <summary>What a failure means to the users of the cluster.</summary>
/// <param name="Title">What has failed, in one sentence without a period.</param>
/// <param name="Fails">What does not work because of it.</param>
/// <param name="Works">What still works.</param>
/// <param name="Repair">The commands that repair it, joined by <c>&amp;&amp;</c>; empty if none does for certain.</param>
public sealed record Problem(string Title, string Fails, string Works, string Repair)
{
    /// <summary>Tells problems of different processes apart, while the title may change.</summary>
    public required string Id { get; init; }

    /// <summary>The commands that the console cannot run, such as <c>on m2: mk start store-m2</c>; empty if there are none.</summary>
    public string RepairElsewhere { get; init; } = "";

    /// <summary>Whether something does not work. Otherwise there is only less redundancy.</summary>
    public bool IsOutage { get; init; }

    /// <summary>When it was caused, if that is known; otherwise when it was first seen.</summary>
    public DateTimeOffset Since { get; init; }

    /// <summary>Whether it was found when the watching began, so that it may have begun before <see cref="Since"/>.</summary>
    public bool MayBeOlder { get; init; }

    /// <summary>The connections that were tried, and have failed.</summary>
    public IReadOnlyList<BrokenPath> Paths { get; init; } = [];
}

/// <summary>A connection that fails. Each end is the name of a process or a node.</summary>
public sealed record BrokenPath(string From, string To);

public enum ChangeKind
{
    /// <summary>A process was paused, stopped, cut off or given a faulty disk on purpose.</summary>
    Fault,

    /// <summary>A process has ended by itself.</summary>
    End,
    Start,

    /// <summary>Another member of the store leads, or a member has lost its leader.</summary>
    Election,

    /// <summary>Another scheduler or controller manager holds the Lease.</summary>
    Lease,

    /// <summary>A process runs, but is not healthy, or is healthy again.</summary>
    Health,

    /// <summary>Writes were refused.</summary>
    Refusal,
    Outage,
    Recovery,
}

/// <summary>An entry of the timeline.</summary>
/// <param name="Process">Empty if it concerns more than one process.</param>
public sealed record Change(DateTimeOffset Time, ChangeKind Kind, string Process, string Text);
