using Etcdserverpb;
using Google.Protobuf;
using Microsoft.Extensions.Logging.Abstractions;
using MiniKube.ControlPlane.Store.Auth;
using MiniKube.ControlPlane.Store.Backups.Etcd;
using MiniKube.ControlPlane.Store.Consensus;
using MiniKube.ControlPlane.Store.Leases;
using MiniKube.ControlPlane.Store.Mvcc;
using MiniKube.ControlPlane.Store.State;
using MiniKube.ControlPlane.Store.Threads;

namespace MiniKube.ControlPlane.Store.Backups;

/// <summary>A value that the drill compared.</summary>
internal sealed record DrillCheck(string What, string Recorded, string Restored)
{
    public bool Holds => Recorded == Restored;
}

/// <summary>The result of a drill. The record has been stored.</summary>
internal sealed record DrillReport(BackupRecord Record, IReadOnlyList<DrillCheck> Checks);

/// <summary>
/// Verifies a backup: restores it into a temporary store with a single member, which has a log and a state machine but no ports, and
/// compares its contents with what the running store reported when the backup was taken. Finally it writes a key.
/// </summary>
internal sealed class RestoreDrill(BackupCatalog catalog, TimeProvider time)
{
    private static readonly ByteString Probe = ByteString.CopyFromUtf8("mk/drill");

    /// <exception cref="IOException">There is no room for the temporary store.</exception>
    public async Task<DrillReport> RunAsync(string file, CancellationToken cancellationToken)
    {
        var scratch = Directory.CreateTempSubdirectory("mk-drill-").FullName;
        var record = catalog.Read(file);
        List<DrillCheck> checks = [];
        try
        {
            var path = catalog.PathOf(file);
            var digest = Convert.ToHexStringLower(await SnapshotIntegrity.CheckAsync(path, skipCheck: false, cancellationToken));
            if (record.Sha256.Length == 0) record = Describe(record, path, digest);
            checks.Add(new DrillCheck("sha256", record.Sha256, digest));
            var options = new RestoreOptions { BumpRevision = 0, Store = new StoreOptions { Name = "drill", DataDir = scratch } };
            await SnapshotRestore.RestoreAsync(path, options, time, cancellationToken);
            await CompareAsync(record, options.Store, checks, cancellationToken);
            var wrong = checks.Where(c => !c.Holds).Select(c => $"{c.What} is {c.Restored}, expected {c.Recorded}").ToList();
            record = wrong.Count == 0
                ? record with { ProvenAt = time.GetUtcNow(), Failure = null }
                : record with { Failure = string.Join("; ", wrong) };
        }
        catch (Exception e) when (e is InvalidDataException or ConsensusException or EndOfStreamException)
        {
            record = record with { Failure = e.Message };
        }
        finally
        {
            Directory.Delete(scratch, recursive: true);
        }

        await catalog.PutAsync(record, cancellationToken);
        return new DrillReport(record, checks);
    }

    private static async Task CompareAsync(
        BackupRecord record, StoreOptions options, List<DrillCheck> checks, CancellationToken cancellationToken)
    {
        using var state = new StoreStateMachine(
            new FasterValueTier(Path.Combine(options.DataFolder, "member", "values")), listener: null, new LeaseClock(TimeProvider.System));
        var identity = await StoreIdentity.ResolveAsync(options, cancellationToken);
        var settings = new ConsensusOptions
        {
            DataFolder = options.DataFolder,
            ClusterId = identity.ClusterId,
            Self = identity.Self,
            TickInterval = TimeSpan.FromMilliseconds(20),
            Logs = NullLoggerFactory.Instance,
        };
        await using var consensus = await ConsensusHost.StartAsync(settings, state, new NoPeers(), cancellationToken);
        await RepeatWhileSlowAsync(() => consensus.ReadIndexAsync(cancellationToken));
        await using (var moment = state.CaptureForReading())
        {
            var keys = new RevisionBucket(moment.View);
            checks.Add(Check("revision", record.Revision, moment.View.Revision));
            checks.Add(Check("keys", record.Keys, keys.LiveKeys));
            checks.Add(Check("versions", record.Versions, keys.Count));
            checks.Add(Check("leases", record.Leases, moment.Leases.Count));
            checks.Add(new DrillCheck("hash", $"{record.KeysHash:x8}", $"{await OwnThreads.RunAsync(keys.HashAll, cancellationToken):x8}"));
        }

        if (state.Alarms.IsRaised(AlarmType.Corrupt)) throw new InvalidDataException("the backup was taken during a CORRUPT alarm");
        await RepeatWhileSlowAsync(async () =>
        {
            var write = StoreCommand.Encode(new PutRequest { Key = Probe, Value = Probe }, Caller.Store);
            var written = await consensus.ProposeAsync(write, cancellationToken);
            checks.Add(new DrillCheck("a write", "succeeds", written.Value is PutResponse ? "succeeds" : $"{written.Value}"));
        });
    }

    /// <summary>The temporary member has no peers, so only a slow machine delays it. That says nothing about the backup.</summary>
    internal static async Task RepeatWhileSlowAsync(Func<Task> request)
    {
        while (true)
        {
            try
            {
                await request();
                return;
            }
            catch (ConsensusException e) when (
                e.Failure is ConsensusFailure.NoLeader or ConsensusFailure.Timeout or ConsensusFailure.LeaderLost)
            {
                await Task.Delay(TimeSpan.FromMilliseconds(100), TimeProvider.System, CancellationToken.None);
            }
        }
    }

    private static DrillCheck Check(string what, long recorded, long restored) => new(what, $"{recorded}", $"{restored}");

    /// <summary>Without a record, a backup is compared with its own file.</summary>
    private static BackupRecord Describe(BackupRecord record, string path, string digest)
    {
        using var snapshot = new EtcdSnapshotReader(path);
        var keys = new RevisionBucket(snapshot.View);
        return (snapshot.Cluster.Id == 0 ? record : record.With(snapshot.Cluster)) with
        {
            Sha256 = digest,
            Revision = snapshot.View.Revision,
            Keys = keys.LiveKeys,
            Versions = keys.Count,
            Leases = snapshot.Leases.Count,
            KeysHash = keys.HashAll(),
        };
    }
}
