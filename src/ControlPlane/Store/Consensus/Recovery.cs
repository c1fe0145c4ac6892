using Microsoft.Extensions.Logging;
using MiniKube.ControlPlane.Store.Membership;
using MiniKube.ControlPlane.Store.Snapshots;
using MiniKube.ControlPlane.Store.Wal;

namespace MiniKube.ControlPlane.Store.Consensus;

/// <summary>
/// Recovers a member from its folder: the newest snapshot that is marked in the log and whose file is intact, and the log after it. Without
/// a log, the member starts for the first time.
/// </summary>
internal sealed class Recovery(ConsensusOptions options, MemberStorage storage, ILogger log, ConsensusMetrics metrics)
{
    public SnapshotStore Files { get; } = new(storage.Snapshots, new SnapshotTimings(options.Metrics, options.Time));

    public async Task<(WriteAheadLog Wal, RecoveredState State)> RunAsync(CancellationToken cancellationToken)
    {
        WalOptions walOptions = options.Wal with { Synced = Synced, Time = options.Time, Background = options.Background };
        IWalDisk disk = storage.Log;
        var owner = new WalOwner(options.ClusterId, options.Self.Id);
        if (!WriteAheadLog.Exists(disk))
        {
            RecoveredState first = FirstState();
            return (WriteAheadLog.Create(disk, walOptions, owner, first), first);
        }

        ulong newest = Files.Indexes().LastOrDefault();
        Task<bool> whole = BeginCheck(newest, cancellationToken);
        (WriteAheadLog wal, WalContents contents) = await OpenBesideAsync(whole, () => WriteAheadLog.Open(disk, walOptions));
        if (contents.Owner != owner)
        {
            wal.Dispose();
            throw new WalCorruptException(
                $"{options.DataFolder} belongs to member {contents.Owner.MemberId:x} of cluster {contents.Owner.ClusterId:x}");
        }

        if (contents.TornBytes > 0) ConsensusLog.TornTail(log, contents.TornBytes);
        SnapshotPoint snapshot = await NewestUsableAsync(contents.Marks, newest, await whole, cancellationToken);
        return (wal, contents.RecoverFrom(snapshot));
    }

    /// <summary>The owner of the folder, so that a member keeps its identity whatever its flags say; null before the first start.</summary>
    public static WalOwner? ReadOwner(string dataFolder)
    {
        string folder = Path.Combine(dataFolder, "member", "wal");
        if (!Directory.Exists(folder)) return null;
        var disk = new PosixWalDisk(folder);
        return WriteAheadLog.Exists(disk) ? WriteAheadLog.ReadOwner(disk) : null;
    }

    private RecoveredState FirstState() => options.Founders.IsEmpty
        ? RecoveredState.Empty
        : RecoveredState.Bootstrap(options.Founders.Select(f => (f.Id, (ReadOnlyMemory<byte>)Proposal.Of(
            MemberRecords.Encode(new MemberChange(MemberChangeKind.Add, f))).Seal(new RequestEnvelope(RequestKind.Membership, 0, 0)))));

    /// <summary>Verifies the newest file while the log is being read.</summary>
    private Task<bool> BeginCheck(ulong newest, CancellationToken cancellationToken) => newest == 0
        ? Task.FromResult(false)
        : Task.Factory.StartNew(() => IsValidAsync(newest, cancellationToken), CancellationToken.None, TaskCreationOptions.DenyChildAttach,
            options.Background).Unwrap();

    /// <summary>
    /// If the log cannot be opened, waits for the verification: it must not keep running in a folder that nobody owns any more.
    /// </summary>
    private static async Task<(WriteAheadLog Wal, WalContents Contents)> OpenBesideAsync(
        Task<bool> check, Func<(WriteAheadLog Wal, WalContents Contents)> open)
    {
        try
        {
            return open();
        }
        catch
        {
            await ((Task)check).ConfigureAwait(ConfigureAwaitOptions.ContinueOnCapturedContext | ConfigureAwaitOptions.SuppressThrowing);
            throw;
        }
    }

    private async Task<SnapshotPoint> NewestUsableAsync(
        IReadOnlyList<SnapshotPoint> marks, ulong newest, bool newestIsWhole, CancellationToken cancellationToken)
    {
        foreach (SnapshotPoint mark in marks.OrderByDescending(m => m.Index))
        {
            if (mark.Index == newest ? newestIsWhole : await IsValidAsync(mark.Index, cancellationToken)) return mark;
        }

        return SnapshotPoint.Origin;
    }

    /// <summary>Also false if there is no such file.</summary>
    private async Task<bool> IsValidAsync(ulong index, CancellationToken cancellationToken)
    {
        try
        {
            Stream? file = Files.Open(index);
            if (file is null) return false;
            await using (file) await SnapshotFile.VerifyAsync(file, cancellationToken);
            return true;
        }
        catch (InvalidDataException damaged)
        {
            ConsensusLog.SnapshotUnusable(log, index, damaged.Message);
            return false;
        }
    }

    private void Synced(TimeSpan duration)
    {
        bool slow = duration > options.TickInterval;
        metrics.Synced(duration, slow);
        if (slow) ConsensusLog.SlowSync(log, (long)duration.TotalMilliseconds);
    }
}
