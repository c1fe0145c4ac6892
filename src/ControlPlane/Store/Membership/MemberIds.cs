using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text;

namespace MiniKube.ControlPlane.Store.Membership;

/// <summary>
/// Derives ids as etcd does: the first eight bytes of the SHA-1 of the sorted peer URLs and the cluster token. Members that are
/// bootstrapped together therefore agree on all ids without communicating.
/// </summary>
public static class MemberIds
{
    /// <summary>
    /// The id of a member. <paramref name="addedAt"/> is null for bootstrapped members, and set for members added later, so that URLs can
    /// be reused.
    /// </summary>
    public static ulong ForMember(IEnumerable<string> peerUrls, string clusterToken, DateTimeOffset? addedAt = null)
    {
        var text = new StringBuilder();
        text.AppendJoin(string.Empty, peerUrls.Order(StringComparer.Ordinal)).Append(clusterToken);
        if (addedAt is { } at) text.Append(at.ToUnixTimeSeconds());
        return FirstEightBytes(Encoding.UTF8.GetBytes(text.ToString()));
    }

    /// <summary>The id of a cluster: a digest of the ids of its first members.</summary>
    public static ulong ForCluster(IEnumerable<ulong> memberIds) => ForCluster(memberIds, []);

    /// <summary>
    /// The id of a cluster restored from a snapshot. It also depends on the snapshot's digest, so that it differs from the original
    /// cluster's.
    /// </summary>
    public static ulong ForRestoredCluster(IEnumerable<ulong> memberIds, ReadOnlySpan<byte> snapshotDigest, long revision) =>
        ForCluster(memberIds, [.. snapshotDigest, .. Encoding.ASCII.GetBytes($"{revision}")]);

    private static ulong ForCluster(IEnumerable<ulong> memberIds, ReadOnlySpan<byte> epoch)
    {
        var bytes = new List<byte>();
        foreach (ulong id in memberIds.Order())
        {
            Span<byte> eight = stackalloc byte[8];
            BinaryPrimitives.WriteUInt64BigEndian(eight, id);
            bytes.AddRange(eight);
        }

        return FirstEightBytes([.. bytes, .. epoch]);
    }

    private static ulong FirstEightBytes(byte[] text)
    {
#pragma warning disable CA5350 // SHA-1 names members here, as in etcd; it protects nothing.
        ulong id = BinaryPrimitives.ReadUInt64BigEndian(SHA1.HashData(text));
#pragma warning restore CA5350
        return id == 0 ? 1 : id;
    }
}
