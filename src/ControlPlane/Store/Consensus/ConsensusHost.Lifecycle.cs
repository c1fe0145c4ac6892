using Microsoft.Extensions.Logging;
using MiniKube.ControlPlane.Store.Consensus.Peers;
using MiniKube.ControlPlane.Store.Membership;
using MiniKube.ControlPlane.Store.Snapshots;
using MiniKube.ControlPlane.Store.Wal;
using MiniKube.Machinery.Hosting.Metrics;
using MiniKube.Machinery.Raft;

namespace MiniKube.ControlPlane.Store.Consensus;

/// <summary>Recovery, start and stop.</summary>
public sealed partial class ConsensusHost
{
    /// <summary>Maximum size of an append message, small enough that neither end allocates on the large object heap.</summary>
    private const long MaxMessageBytes = 64 << 10;

    private Task _running = Task.CompletedTask;
    private Task _writing = Task.CompletedTask;

    private ConsensusHost(
        ConsensusOptions options, IStateMachine machine, IPeerTransport peers, SnapshotStore files,
        WriteAheadLog wal, RecoveredState recovered, ConsensusMetrics metrics)
    {
        _options = options;
        _peers = peers;
        _machine = machine;
        _files = files;
        _metrics = metrics;
        _log = options.Logs.CreateLogger("consensus");
        _pending = new PendingProposals(options.Time, options.Random, options.MaxPendingProposals, options.RequestTimeout)
        {
            AnswersHere = options.Loops.CallsAfterTurn,
        };
        _reads = new ReadBarriers(options.Time, options.Random, options.RequestTimeout, options.LeaderTimeout);
        (_coreThread, _diskThread) = (options.Loops.Create("raft"), options.Loops.Create("wal"));
        _inbox = new CoreInbox(_coreThread);
        _disk = new DiskWriter(wal, recovered.Snapshot.Index, _diskThread, _inbox, peers, options.Time, _log);
        ulong committed = recovered.HardState.Commit;
        _snapshots = new SnapshotTaker(options, files, _disk, metrics, _log) { NotBefore = committed };
        _applier = new Applier(machine, _inbox, _pending, _reads, _members, files, _snapshots, committed, options, _log);
        var core = new RaftNode(CoreConfig(options), recovered);
        var initial = new LeaderInfo(core.Leader, core.Term, core.Role == RaftRole.Leader, core.Configuration.Learners.Contains(core.Id));
        _leadership = new Leadership(initial, new LeaderHistory(options.Time, options.Metrics), metrics, _log);
        _core = new CoreLoop(core, _inbox, _disk, _applier, peers, _leadership, _pending, _reads, options);
        _members.Changed += NoteMembers;
        Observe(options.Metrics);
    }

    /// <summary>Metrics that are computed when they are scraped.</summary>
    private void Observe(MetricRegistry metrics)
    {
        ConsensusMetrics.Observe(metrics, _disk.Pace);
        metrics.ObserveGauge(
            "etcd_server_proposals_committed_total", "The total number of consensus proposals committed.", () => CommittedIndex);
        metrics.ObserveGauge(
            "etcd_server_proposals_applied_total", "The total number of consensus proposals applied.", () => AppliedIndex);
        metrics.Observe("etcd_server_proposals_pending", "The current number of pending proposals to commit.", () => _pending.Count);
        metrics.Observe(
            "etcd_server_slow_read_indexes_total",
            "The total number of pending read indexes not in sync with leader's or timed out read index requests.",
            () => _reads.SlowRounds);
        metrics.Observe(
            "etcd_server_read_indexes_failed_total", "The total number of failed read indexes seen.", () => _reads.FailedRounds);
        metrics.Observe(
            "etcd_server_slow_apply_total", "The total number of slow apply requests (likely overloaded from slow disk).",
            () => _applier.SlowBatches);
        metrics.ObserveGauge(
            "etcd_server_snapshot_apply_in_progress_total", "1 if the server is applying the incoming snapshot. 0 if none.",
            () => _applier.IsInstalling ? 1 : 0);
        metrics.Observe(
            "etcd_server_heartbeat_send_failures_total",
            "The total number of leader heartbeat send failures (likely overloaded from slow disk).",
            () => _core.LateHeartbeats);
        metrics.ObserveGauge("etcd_disk_wal_write_bytes_total", "Total number of bytes written in WAL.", () => _disk.WrittenBytes);
    }

    /// <summary>
    /// Recovers the member from its folder, or starts it for the first time (as a founder, or empty when it joins a cluster), restores the
    /// last snapshot, and begins to work. Entries after the snapshot are applied as the cluster confirms them.
    /// </summary>
    /// <exception cref="WalCorruptException">The log is damaged in a part that had been durable.</exception>
    /// <exception cref="InvalidDataException">No snapshot file that the log needs can be read.</exception>
    public static async Task<ConsensusHost> StartAsync(
        ConsensusOptions options, IStateMachine machine, IPeerTransport peers, CancellationToken cancellationToken)
    {
        ILogger log = options.Logs.CreateLogger("consensus");
        var metrics = new ConsensusMetrics(options.Metrics);
        var recovery = new Recovery(options, options.Storage ?? MemberStorage.In(options.DataFolder), log, metrics);
        (WriteAheadLog wal, RecoveredState state) = await recovery.RunAsync(cancellationToken);
        var host = new ConsensusHost(options, machine, peers, recovery.Files, wal, state, metrics);
        try
        {
            await host._applier.RestoreAsync(state.Snapshot, isVerified: true, cancellationToken);
            ulong last = state.Entries.Count > 0 ? state.Entries[^1].Index : state.Snapshot.Index;
            ConsensusLog.Starting(log, Hex(options.Self.Id), state.HardState.Term, state.Snapshot.Index + 1, last, state.Snapshot.Index);
            await host.RunAsync(cancellationToken);
            return host;
        }
        catch
        {
            await host.CloseLogAsync();
            throw;
        }
    }

    /// <summary>
    /// Hands over leadership if this member leads, finishes pending disk writes, and ends. Callers that still wait fail with <see
    /// cref="ConsensusFailure.Stopped"/>.
    /// </summary>
    public async Task StopAsync()
    {
        if (_completion.Task.IsCompleted) return;
        await HandOverAsync();
        _pending.Close();
        _reads.Close();
        _stop.Cancel();
        await _running;
        await _snapshots.StopAsync();
        await _peers.DisposeAsync();
        _disk.Close();
        await _writing;
        _completion.TrySetResult();
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        await StopAsync();
        await _applier.CloseAsync();
        _disk.Dispose();
        _snapshots.Dispose();
        _stop.Dispose();
    }

    private static RaftConfig CoreConfig(ConsensusOptions options) => new()
    {
        Id = options.Self.Id,
        Random = options.Random,
        MaxForwards = RoundPace.EntriesWorthARound, // the leader may be waiting for that many
        ElectionTicks = options.ElectionTicks,
        ReadMode = options.ReadMode,
        MaxMessageBytes = MaxMessageBytes,
    };

    private static string Hex(ulong id) => id.ToString("x", System.Globalization.CultureInfo.InvariantCulture);

    /// <summary>After a start that has failed or was cancelled, because the process may go on.</summary>
    private async Task CloseLogAsync()
    {
        _stop.Cancel();
        _disk.Close();
        await _writing;
        _disk.Dispose();
    }

    private async Task RunAsync(CancellationToken cancellationToken)
    {
        _writing = GuardAsync(_diskThread.RunAsync(_disk, CancellationToken.None));
        await _peers.StartAsync(this, cancellationToken);
        _peers.SetMembers(_members.List);
        _core.Begin();
        _running = Task.WhenAll(
            GuardAsync(_coreThread.RunAsync(_core, _stop.Token)), GuardAsync(_applier.RunAsync(_stop.Token)),
            GuardAsync(PublishAsync(_stop.Token)));
    }

    /// <summary>Any loop that ends other than by <see cref="StopAsync"/> ends the member.</summary>
    private async Task GuardAsync(Task loop)
    {
        try
        {
            await loop;
        }
        catch (OperationCanceledException) when (_stop.IsCancellationRequested)
        {
            // Stopping.
        }
        catch (Exception failure)
        {
            Fail(failure);
        }
    }

    private void Fail(Exception failure)
    {
        if (!_completion.TrySetException(failure)) return;
        ConsensusLog.Fatal(_log, failure);
        _pending.Close();
        _reads.Close();
        _stop.Cancel();
    }

    private void NoteMembers(MemberList list)
    {
        ConsensusLog.MembersChanged(
            _log, string.Join(", ", list.Members.Select(m => $"{Hex(m.Id)} {m.Name}{(m.IsLearner ? " (learner)" : "")}")));
        _peers.SetMembers(list);
        if (list.Find(MemberId) is { } self) _leadership.SetLearner(self.IsLearner);
        MembersChanged?.Invoke(list);
        if (list.Removed.Contains(MemberId)) ConsensusLog.SelfRemoved(_log);
    }
}
