using Etcdserverpb;
using Google.Protobuf;
using MiniKube.ControlPlane.Store.Auth;
using MiniKube.ControlPlane.Store.Backups.Bolt;
using MiniKube.ControlPlane.Store.Mvcc;
using MiniKube.Store.V1;

namespace MiniKube.ControlPlane.Store.Backups.Etcd;

/// <summary>The state in a saved snapshot, of this store or of etcd. Only the keys and the positions of the values are in memory.</summary>
internal sealed class EtcdSnapshotReader : IDisposable
{
    private readonly BoltReader _database;
    private readonly SnapshotValues _values;
    private readonly Dictionary<ByteString, List<KeyVersion>> _histories = [];
    private readonly MvccStore _keys;

    /// <exception cref="InvalidDataException">The file is not a valid etcd database.</exception>
    public EtcdSnapshotReader(string path)
    {
        _database = new BoltReader(path);
        try
        {
            _values = new SnapshotValues(_database);
            _keys = new MvccStore(_values);
            Leases = [.. _database.Entries(EtcdBuckets.Lease).Select(e => EtcdBuckets.ReadLease(e.Value.Span)).Where(l => l.Id != 0)];
            Alarms = [.. _database.Entries(EtcdBuckets.Alarm).Select(e => AlarmMember.Parser.ParseFrom(e.Key.Span))];
            Auth = AuthBuckets.Read(_database);
            var saved = _database.Entries(EtcdBuckets.Meta).FirstOrDefault(e => e.Key.Span.SequenceEqual(EtcdBuckets.SavedClusterKey));
            Cluster = SavedCluster.Parser.ParseFrom(saved.Value.Span);
            _ = DateTimeOffset.FromUnixTimeMilliseconds(Cluster.Ancestry?.RestoredAt ?? 0); // refuses a time that is out of range
            Load();
        }
        catch (Exception e) when (
            e is InvalidProtocolBufferException or OverflowException or ArgumentException or FormatException or IndexOutOfRangeException)
        {
            _database.Dispose();
            throw new InvalidDataException($"{path} contains an entry that etcd cannot have written", e);
        }
        catch
        {
            _database.Dispose();
            throw;
        }
    }

    public IReadOnlyList<(long Id, long Ttl)> Leases { get; }

    public IReadOnlyList<AlarmMember> Alarms { get; }

    public AuthState Auth { get; }

    /// <summary>Empty in a snapshot of etcd, or of 0.3.0 or earlier.</summary>
    public SavedCluster Cluster { get; }

    /// <summary>The keys with their history.</summary>
    public MvccView View => _keys.View;

    /// <summary>Number of keys that exist at the newest revision.</summary>
    public int LiveKeys { get; private set; }

    /// <summary>Moves to a later revision, and compacts everything before it.</summary>
    public void MoveRevision(long revision)
    {
        _keys.MoveRevision(revision);
        _keys.Compact(_keys.Revision);
        _keys.Publish();
    }

    public void Dispose()
    {
        _keys.Dispose();
        _values.Dispose();
        _database.Dispose();
    }

    private void Load()
    {
        var (revision, ordinal) = (1L, 0);
        foreach (var entry in _database.Entries(EtcdBuckets.Key))
        {
            var (main, sub, isDeletion) = EtcdRevision.Read(entry.Key.Span);
            if (main != revision) ordinal = 0;
            revision = main;
            Add(main, checked((int)sub), isDeletion, ref ordinal, entry);
        }

        var compacted = CompactRevision();
        _keys.Reset(Math.Max(revision, compacted), -1);
        foreach (var (key, versions) in _histories)
        {
            _keys.RestoreKey(key.ToByteArray(), [.. versions]);
            if (!versions[^1].IsDeletion) LiveKeys++;
        }

        _histories.Clear();
        _keys.FinishRestore();
        if (compacted > 0) _keys.Compact(compacted);
        _keys.Publish();
    }

    private void Add(long main, int sub, bool isDeletion, ref int ordinal, in BoltEntry entry)
    {
        var message = new KeyValueMessage(entry.Value.Span);
        if (message.IsMark) return;
        var version = isDeletion
            ? KeyVersion.Deletion(main, sub)
            : new KeyVersion(main, sub, ordinal++, message.CreateRevision, message.Version, message.Lease, message.ValueLength);
        if (ordinal > KeyVersion.MaxPutsPerRevision)
            throw new InvalidDataException($"revision {main} has more puts than this store can hold");
        if (version.ValueLength > 0) _values.Place(version, entry.ValueAt + message.ValueAt);
        var key = ByteString.CopyFrom(entry.Value.Span.Slice(message.KeyAt, message.KeyLength));
        if (!_histories.TryGetValue(key, out var versions)) _histories.Add(key, versions = new List<KeyVersion>(1));
        versions.Add(version);
    }

    /// <summary>The last revision for which a compaction was requested, whether or not it was finished; -1 if there is none.</summary>
    private long CompactRevision()
    {
        var found = -1L;
        foreach (var entry in _database.Entries(EtcdBuckets.Meta))
        {
            if (entry.Key.Span.SequenceEqual("scheduledCompactRev"u8) || entry.Key.Span.SequenceEqual("finishedCompactRev"u8))
                found = Math.Max(found, EtcdRevision.Read(entry.Value.Span).Main);
        }

        return found;
    }
}
