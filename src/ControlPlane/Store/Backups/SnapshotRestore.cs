using System.Collections.Immutable;
using MiniKube.ControlPlane.Store.Backups.Etcd;
using MiniKube.ControlPlane.Store.Consensus;
using MiniKube.ControlPlane.Store.Membership;
using MiniKube.ControlPlane.Store.Snapshots;
using MiniKube.ControlPlane.Store.State;
using MiniKube.ControlPlane.Store.Wal;
using MiniKube.Machinery.Hosting.Files;
using MiniKube.Machinery.Hosting.Options;
using MiniKube.Machinery.Portability;
using MiniKube.Raft.V1;
using MiniKube.Store.V1;
using SnapshotPoint = MiniKube.Machinery.Raft.Log.SnapshotPoint;

namespace MiniKube.ControlPlane.Store.Backups;

/// <summary>The flags of a restore: those of the member, and how to change the revision.</summary>
public sealed record RestoreOptions
{
    [Flag("bump-revision",
        "How much to increase the latest revision after restore; 0 keeps the revision and the history. "
        + "By default, the cluster continues above all revisions that have been used, so that no client can see a revision twice.")]
    public long? BumpRevision { get; init; }

    [Flag("bump-from-revision", "A revision that is known to have been used. It counts in place of the snapshot's, if that is lower.")]
    public long BumpFromRevision { get; init; }

    [Flag("mark-compacted",
        "Mark the revisions before the restore as compacted, so that watchers list again (required if --bump-revision > 0).")]
    public bool MarkCompacted { get; init; } = true;

    [Flag("skip-hash-check", "Ignore snapshot integrity hash value (required if copied from data directory).")]
    public bool SkipHashCheck { get; init; }

    [FlagGroup]
    public StoreOptions Store { get; init; } = new();

    /// <summary>The first error; null if there is none.</summary>
    public string? Validate()
    {
        if (BumpRevision < 0) return "--bump-revision must not be negative";
        if (Math.Max(BumpRevision ?? 0, BumpFromRevision) > RestoredRevision.Max / 2)
            return $"--bump-revision and --bump-from-revision must not exceed {RestoredRevision.Max / 2}";
        if (BumpRevision == 0 && BumpFromRevision > 0) return "--bump-from-revision requires --bump-revision > 0";
        return BumpRevision != 0 && !MarkCompacted ? "--mark-compacted required if --bump-revision > 0" : null;
    }
}

/// <summary>The result of a restore.</summary>
internal sealed record RestoredCluster(int Keys, long Revision, ulong ClusterId, ulong MemberId);

/// <summary>
/// <c>mk-store snapshot restore FILE</c>: creates the data folder of a member of a new cluster from a saved snapshot, ours or etcd's. Run
/// it once for every member, with the same file and the same flags. Keys keep their create and mod revision, version and lease. The cluster
/// id depends on the file and the new revision, so that members of the old cluster cannot join. Several members get their final revision
/// when they start: see <see cref="RestoredMembers"/>.
/// </summary>
internal static class SnapshotRestore
{
    /// <summary>The name of the member's folder until it is complete.</summary>
    private const string Unfinished = "member.restoring";

    private const int MaxAncestors = 100;

    public static async Task<int> RunAsync(string file, string[] args)
    {
        var bound = FlagBinder.Bind<RestoreOptions>("mk-store snapshot restore", args, "ETCD");
        if (bound.Options is not { } options) return bound.Report();
        var made = await RestoreAsync(file, options, TimeProvider.System, CancellationToken.None);
        Console.WriteLine(
            $"restored {made.Keys} keys of {file} into {options.Store.DataFolder}: member {options.Store.Name} ({made.MemberId:x}) of the new cluster {made.ClusterId:x}, revision {made.Revision}");
        return 0;
    }

    /// <exception cref="InvalidDataException">The file is not a complete snapshot.</exception>
    /// <exception cref="InvalidOperationException">The folder is in use.</exception>
    /// <exception cref="ConfigurationException">The flags contradict each other.</exception>
    public static async Task<RestoredCluster> RestoreAsync(string file, RestoreOptions options, TimeProvider time,
        CancellationToken cancellationToken)
    {
        if (options.Validate() is { } wrong) throw new InvalidOperationException(wrong);
        var folder = options.Store.DataFolder;
        if (Directory.Exists(Path.Combine(folder, "member")))
            throw new InvalidOperationException($"data-dir \"{folder}\" not empty or could not be read");
        var identity = await StoreIdentity.ResolveAsync(options.Store with { InitialClusterState = "new" }, cancellationToken);
        var digest = await SnapshotIntegrity.CheckAsync(file, options.SkipHashCheck, cancellationToken);
        using var snapshot = new EtcdSnapshotReader(file);
        DateTimeOffset? now = identity.Founders.Length == 1 ? time.GetUtcNow() : null;
        if (options.BumpRevision != 0) snapshot.MoveRevision(FirstRevision(snapshot.View.Revision, options, now));
        var ancestry = new Ancestry
        {
            Ancestors = { Ancestors(snapshot.Cluster, file, digest).Take(MaxAncestors) },
            RestoredAt = now?.ToUnixTimeMilliseconds() ?? 0,
            HasFixedRevision = options.BumpRevision is not null,
        };
        var cluster = MemberIds.ForRestoredCluster(identity.Founders.Select(f => f.Id), digest, snapshot.View.Revision);
        var point = new SnapshotPoint(
            (ulong)identity.Founders.Length, 1, new ConfState { Voters = [.. identity.Founders.Select(f => f.Id)] });
        var owner = new WalOwner(cluster, identity.Self.Id);
        await WriteMemberAsync(folder, owner, identity.Founders, snapshot, ancestry, point, cancellationToken);
        return new RestoredCluster(snapshot.LiveKeys, snapshot.View.Revision, cluster, identity.Self.Id);
    }

    /// <summary>Keeps a member whose restore was interrupted from starting as a new, empty one.</summary>
    /// <exception cref="ConfigurationException">A restore into the folder was interrupted.</exception>
    public static void RequireFinished(string folder)
    {
        if (Directory.Exists(Path.Combine(folder, Unfinished)) && !Directory.Exists(Path.Combine(folder, "member")))
            throw new ConfigurationException($"a restore into {folder} was interrupted: repeat it, or delete {Unfinished} there");
    }

    /// <param name="now">Null for one of several members, which must all get the same result.</param>
    private static long FirstRevision(long saved, RestoreOptions options, DateTimeOffset? now)
    {
        var known = Math.Max(saved, options.BumpFromRevision);
        if (options.BumpRevision is { } step)
        {
            return known + step;
        }

        return now is null ? known + 1 : RestoredRevision.After(known, now.Value);
    }

    /// <summary>A snapshot of an earlier release does not name its cluster, but the record next to it may.</summary>
    private static IEnumerable<ulong> Ancestors(SavedCluster saved, string file, byte[] digest)
    {
        if (saved.Id != 0)
        {
            return [saved.Id, .. saved.Ancestry?.Ancestors ?? []];
        }

        var record = new BackupCatalog(Path.GetDirectoryName(Path.GetFullPath(file))!).Read(Path.GetFileName(file));
        return [record.Sha256 == Convert.ToHexStringLower(digest) ? record.ClusterId : 0];
    }

    private static async Task WriteMemberAsync(
        string folder, WalOwner owner, ImmutableArray<Member> founders, EtcdSnapshotReader snapshot, Ancestry ancestry, SnapshotPoint point,
        CancellationToken cancellationToken)
    {
        var header = new SnapshotHeader { Point = SnapshotPoints.ToWire(point), ClusterId = owner.ClusterId };
        header.Members.AddRange(founders.Select(MemberRecords.ToRecord));
        var member = Path.Combine(folder, Unfinished);
        if (Directory.Exists(member)) Directory.Delete(member, recursive: true);
        FileModes.CreatePrivateFolder(member);
        var view = snapshot.View;
        var head = new StateHead(
            view.Revision, view.CompactRevision, [.. snapshot.Alarms.Where(a => a.Alarm == Etcdserverpb.AlarmType.Corrupt)],
            snapshot.Leases, snapshot.Auth)
        {
            Ancestry = ancestry,
        };
        await new SnapshotStore(Path.Combine(member, "snap"))
            .SaveAsync(header, target => StateWriter.WriteAsync(target, head, view, cancellationToken), cancellationToken);
        var recovered = new RecoveredState(new HardState(1, 0, point.Index), point, []);
        WriteAheadLog.Create(new PosixWalDisk(Path.Combine(member, "wal")), new WalOptions(), owner, recovered).Dispose();
        Directory.Move(member, Path.Combine(folder, "member"));
        DurableFiles.SyncFolder(folder);
    }
}
