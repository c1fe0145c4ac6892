using System.Security.Cryptography;
using MiniKube.ControlPlane.Store.Backups.Bolt;
using MiniKube.ControlPlane.Store.Membership;
using MiniKube.ControlPlane.Store.Snapshots;
using MiniKube.ControlPlane.Store.State;
using MiniKube.Store.V1;

namespace MiniKube.ControlPlane.Store.Backups.Etcd;

/// <summary>What a saved snapshot is made from: the state at one moment, and the members.</summary>
/// <param name="State">Must not be disposed before the snapshot is written.</param>
/// <param name="Members">The members at that moment.</param>
/// <param name="AppliedIndex">The index of the state, or a slightly lower one.</param>
/// <param name="Term">Raft term.</param>
internal sealed record SnapshotOrigin(StateSnapshot State, MemberList Members, ulong AppliedIndex, ulong Term)
{
    /// <summary>0 if unknown.</summary>
    public ulong ClusterId { get; init; }
}

/// <summary>Writes the state in etcd's file format: a bbolt database with etcd's buckets, followed by its SHA-256.</summary>
internal sealed class EtcdSnapshotWriter
{
    public const int HashSize = 32;

    private readonly BoltWriter _database;

    /// <summary>Computes the layout. For a large state this takes a moment, but nothing waits for it.</summary>
    public EtcdSnapshotWriter(SnapshotOrigin origin)
    {
        var state = origin.State;
        Keys = new RevisionBucket(state.View);
        var hosts = origin.Members.Members.SelectMany(member => member.PeerUrls)
            .Select(url => Uri.TryCreate(url, UriKind.Absolute, out var parsed) ? parsed.Host : url);
        Cluster = new SavedCluster { Id = origin.ClusterId, Ancestry = state.Ancestry, Hosts = { hosts.Distinct() } };
        _database = new BoltWriter(
        [
            Keys,
            EtcdBuckets.OfMeta(origin.AppliedIndex, origin.Term, state.View.CompactRevision, Cluster),
            EtcdBuckets.OfLeases(state.Leases),
            EtcdBuckets.OfAlarms(state.Alarms),
            EtcdBuckets.OfMembers(origin.Members),
            EtcdBuckets.OfRemovedMembers(origin.Members),
            EtcdBuckets.OfCluster(StoreVersion.Cluster),
            .. AuthBuckets.Of(state.Auth),
        ]);
    }

    /// <summary>The keys, with their number and hash.</summary>
    public RevisionBucket Keys { get; }

    public SavedCluster Cluster { get; }

    /// <summary>Size of the file in bytes.</summary>
    public long Length => _database.Length + HashSize;

    /// <summary>Writes the file sequentially and returns its SHA-256.</summary>
    public async Task<byte[]> WriteAsync(Stream target, CancellationToken cancellationToken)
    {
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        await using (var hashed = new HashingStream(target, hash)) await _database.WriteAsync(hashed, cancellationToken);
        var digest = hash.GetHashAndReset();
        await target.WriteAsync(digest, cancellationToken);
        return digest;
    }
}
