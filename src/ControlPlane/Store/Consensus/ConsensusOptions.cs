using System.Collections.Immutable;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using MiniKube.ControlPlane.Store.Membership;
using MiniKube.ControlPlane.Store.Threads;
using MiniKube.ControlPlane.Store.Wal;
using MiniKube.Machinery.Hosting.Metrics;

namespace MiniKube.ControlPlane.Store.Consensus;

/// <summary>Settings of one member's consensus; fixed for its life.</summary>
public sealed record ConsensusOptions
{
    /// <summary>Folder of this member's log and snapshots.</summary>
    public required string DataFolder { get; init; }

    /// <summary>Id of the cluster.</summary>
    public required ulong ClusterId { get; init; }

    /// <summary>This member as it wants to be known. Its id is its identity.</summary>
    public required Member Self { get; init; }

    /// <summary>The members that a new cluster starts with; empty for a member that joins a cluster.</summary>
    public ImmutableArray<Member> Founders { get; init; } = [];

    /// <summary>The interval between Raft ticks, and between heartbeats.</summary>
    public TimeSpan TickInterval { get; init; } = TimeSpan.FromMilliseconds(100);

    /// <summary>Ticks without a leader until an election.</summary>
    public int ElectionTicks { get; init; } = 10;

    /// <summary>For one founder of a new cluster: it stands for the first election without waiting for the timeout.</summary>
    public bool CampaignsFirst { get; init; }

    /// <summary>How reads are proved to be linearizable.</summary>
    public ReadMode ReadMode { get; init; }

    /// <summary>Entries applied between two snapshots.</summary>
    public ulong SnapshotCount { get; init; } = 10_000;

    /// <summary>Bytes of entries applied between two snapshots, if that is reached first.</summary>
    public long SnapshotBytes { get; init; } = 128 << 20;

    /// <summary>Entries kept for followers that are slightly behind. Those further behind get a snapshot.</summary>
    public ulong CatchUpEntries { get; init; } = 5_000;

    /// <summary>How many of these entries, the newest, are kept in memory at most. The others are read from the log on demand.</summary>
    public ulong EntriesInMemory { get; init; } = 256;

    /// <summary>Largest request.</summary>
    public int MaxRequestBytes { get; init; } = 2 << 20;

    /// <summary>Proposals in flight on this member.</summary>
    public int MaxPendingProposals { get; init; } = 10_000;

    /// <summary>How long a request may take before it fails, unless disks are slow. Its outcome is then unknown.</summary>
    public TimeSpan RequestTimeout { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>How long a request waits for a leader to be elected before it fails.</summary>
    public TimeSpan LeaderTimeout { get; init; } = TimeSpan.FromSeconds(3);

    /// <summary>Refuses membership changes that could cost the quorum.</summary>
    public bool StrictReconfigCheck { get; init; } = true;

    /// <summary>Maximum number of learners.</summary>
    public int MaxLearners { get; init; } = 1;

    /// <summary>Sizes of the write-ahead log.</summary>
    public WalOptions Wal { get; init; } = new();

    /// <summary>
    /// Source of the election jitter and of the numbers that identify this run and its reads; they must differ at every start. Thread-safe.
    /// </summary>
    public Random Random { get; init; } = Random.Shared;

    /// <summary>The clock.</summary>
    public TimeProvider Time { get; init; } = TimeProvider.System;

    /// <summary>Where background work runs: reading the log ahead, preparing its next segment.</summary>
    public TaskScheduler Background { get; init; } = TaskScheduler.Default;

    /// <summary>Where snapshot files are written.</summary>
    internal TaskScheduler Snapshots { get; init; } = OwnThreads.Shared;

    /// <summary>Runs the loops.</summary>
    internal ILoopRunner Loops { get; init; } = LoopThreads.Shared;

    /// <summary>Where the log and the snapshots are stored; null for <see cref="DataFolder"/>.</summary>
    internal MemberStorage? Storage { get; init; }

    /// <summary>Receives log messages.</summary>
    public ILoggerFactory Logs { get; init; } = NullLoggerFactory.Instance;

    /// <summary>Receives metrics.</summary>
    public MetricRegistry Metrics { get; init; } = new();

    /// <summary><see cref="CatchUpEntries"/>, and more for a large state. A member takes longer to restart with it, and its snapshot
    /// costs far more than the entries that were missed meanwhile.</summary>
    internal ulong CatchUpEntriesFor(long stateBytes)
    {
        const long SmallState = 128 << 20, BytesPerEntry = 2 << 10, MaxFurtherEntries = 250_000;
        return CatchUpEntries + (ulong)Math.Clamp((stateBytes - SmallState) / BytesPerEntry, 0, MaxFurtherEntries);
    }
}
