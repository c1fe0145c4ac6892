using Microsoft.Extensions.Logging;
using MiniKube.ControlPlane.Store.Backups;
using MiniKube.ControlPlane.Store.Consensus;
using MiniKube.ControlPlane.Store.Consensus.Peers;
using MiniKube.ControlPlane.Store.Integrity;
using MiniKube.ControlPlane.Store.Leases;
using MiniKube.ControlPlane.Store.Mvcc;
using MiniKube.ControlPlane.Store.Operations.Recovery;
using MiniKube.ControlPlane.Store.Services;
using MiniKube.ControlPlane.Store.State;
using MiniKube.ControlPlane.Store.Watch;
using MiniKube.Machinery.Hosting.Loops;
using MiniKube.Machinery.Hosting.Metrics;
using MiniKube.Machinery.Hosting.Tls;

namespace MiniKube.ControlPlane.Store.Composition;

/// <summary>
/// Runs a whole member: its state, consensus with its peers, and the client side, until it is stopped or its disk or state fails.
/// </summary>
internal static class MemberHost
{
    private const int RequestOverhead = 64 * 1024;
    private const int CompactionThresholdDivisor = 8;
    private const long MinCompactionThreshold = 48L << 20;
    private const long MaxCompactionThreshold = 256L << 20;
    private const long AmpleSpace = 1L << 30;
    private const int UnsyncedSegmentBytes = 4 << 20;
    private const long UnsyncedSnapshotBytes = 32L << 20;
    private static readonly TimeSpan StartupDelay = TimeSpan.FromSeconds(1);

    public static async Task RunAsync(StoreOptions options, ILoggerFactory logs, TimeProvider time, Action? afterReplay,
        CancellationToken cancellationToken)
    {
        _ = new StoreTls(options); // a wrong certificate must stop the start before a new cluster is written to the folder
        using var folder = DataFolderLock.Take(options.DataFolder);
        var log = logs.CreateLogger("Store");
        if (options.UnsafeNoFsync) StoreLog.NoFsync(log, options.DataFolder);
        await RecoverCommands.PrepareAsync(options, log, cancellationToken);
        DataMarker.RequireData(options);
        var identity = await StoreIdentity.ResolveAsync(options, cancellationToken);
        if (identity.HasData && options.InitialCluster.Length > 0) StoreLog.InitialClusterIgnored(log, options.DataFolder);
        var metrics = new MetricRegistry();
        var watches = new WatchHub();
        var values = Values(options, metrics);
        using var state = new StoreStateMachine(values, watches, new LeaseClock(time)) { Timings = new StateTimings(metrics, time) };
        var settings = Settings(options, identity, logs, time, metrics);
        await using var consensus = await ConsensusHost.StartAsync(
            options.UnsafeNoFsync ? Unsynced(settings) : settings, state, Peers(options, logs, time, metrics), cancellationToken);
        DataMarker.Write(options);
        if (options.ChecksAtStart)
            await new InitialCorruptCheck(consensus, consensus, state, time, log).RunAsync(cancellationToken);
        await RestoredMembers.CompleteRestoreAsync(consensus, state, time, cancellationToken);
        await using var server = new StoreServer(options, new StoreParts(consensus, state, watches, metrics), logs, time);
        await new LoopGroup(time)
            .Add("consensus", stop => consensus.Completion.WaitAsync(stop))
            .AddTask("memory after replay", stop => ReleaseReplayBuffersAsync(consensus, values, time, afterReplay, stop))
            .RunAsync("server", server.RunAsync, cancellationToken);
    }

    private static IValueTier Values(StoreOptions options, MetricRegistry metrics)
    {
        var written = metrics.Histogram(
            "etcd_disk_backend_commit_duration_seconds", "The latency distributions of commit called by backend.",
            MaintenanceMetrics.Doubling(0.001, 14)).With();
        if (options.UnsafeNoFsync) return new MemoryValueTier();
        return new FasterValueTier(
            Path.Combine(options.DataFolder, "member", "values"), CompactionThreshold(options),
            duration => written.Observe(duration.TotalSeconds));
    }

    /// <summary>
    /// An idle member allocates so little that the garbage collector would keep the heap of the replay for hours. There may also be unused
    /// value files from the last run. Nothing can be released until the replay is complete, and right after it clients are waiting.
    /// </summary>
    private static async Task ReleaseReplayBuffersAsync(
        IPeerComparison member, IValueTier values, TimeProvider time, Action? afterReplay, CancellationToken cancellationToken)
    {
        if (!member.Replayed.IsCompleted)
        {
            await member.Replayed.WaitAsync(cancellationToken);
            await Task.Delay(StartupDelay, time, cancellationToken);
        }

        values.DeleteUnusedFiles();
        afterReplay?.Invoke();
    }

    /// <summary>The size from which on garbage among the values is compacted. It is lower on a small disk.</summary>
    private static long CompactionThreshold(StoreOptions options) => Math.Clamp(
        new DriveInfo(Path.GetFullPath(options.DataFolder)).TotalSize / CompactionThresholdDivisor, MinCompactionThreshold,
        MaxCompactionThreshold);

    private static ConsensusOptions Settings(
        StoreOptions options, StoreIdentity identity, ILoggerFactory logs, TimeProvider time, MetricRegistry metrics) => new()
        {
            DataFolder = options.DataFolder,
            ClusterId = identity.ClusterId,
            Self = identity.Self,
            Founders = identity.Founders,
            CampaignsFirst = !identity.HasData && identity.Founders.MinBy(m => m.Id)?.Id == identity.Self.Id,
            // On a small disk, the log claims its space before other files can.
            Wal = new() { StartsSmall = new DriveInfo(Path.GetFullPath(options.DataFolder)).AvailableFreeSpace >= AmpleSpace },
            TickInterval = TimeSpan.FromMilliseconds(options.HeartbeatInterval),
            ElectionTicks = options.ElectionTimeout / options.HeartbeatInterval,
            SnapshotCount = (ulong)options.SnapshotCount,
            MaxRequestBytes = options.MaxRequestBytes + RequestOverhead,
            StrictReconfigCheck = options.StrictReconfigCheck,
            MaxLearners = options.MaxLearners,
            Time = time,
            Logs = logs,
            Metrics = metrics,
        };

    /// <summary>A member that does not sync belongs to a test, so it also keeps its log small.</summary>
    private static ConsensusOptions Unsynced(ConsensusOptions settings) => settings with
    {
        Storage = MemberStorage.In(settings.DataFolder, syncs: false),
        Wal = settings.Wal with { SegmentBytes = UnsyncedSegmentBytes, FirstSegmentBytes = UnsyncedSegmentBytes },
        SnapshotBytes = UnsyncedSnapshotBytes,
    };

    private static GrpcPeers Peers(StoreOptions options, ILoggerFactory logs, TimeProvider time, MetricRegistry metrics)
    {
        var certificate = options.PeerCertFile.Length > 0
            ? new ReloadingCertificate(options.PeerCertFile, options.PeerKeyFile, time)
            : null;
        var trust = options.PeerTrustedCaFile.Length > 0 ? new ReloadingTrust(options.PeerTrustedCaFile, time) : null;
        return new GrpcPeers(new PeerOptions
        {
            ListenUrls = [.. options.ListenPeerUrls],
            Certificate = certificate is null ? null : () => certificate.Current,
            Trust = trust is null ? null : () => trust.Current,
            Version = StoreVersion.Server,
            Protocol = ProtocolRange.Parse(options.PeerProtocol)!,
            Logs = logs,
            Metrics = metrics,
            Time = time,
        });
    }
}
