using System.Text.Json.Serialization;
using MiniKube.Store.V1;

namespace MiniKube.ControlPlane.Store.Backups;

/// <summary>
/// What the running store reported about itself when the backup was taken, and the result of the last restore drill. Stored next to the
/// backup.
/// </summary>
public sealed record BackupRecord
{
    /// <summary>The backup's file name.</summary>
    public required string File { get; init; }

    public required DateTimeOffset TakenAt { get; init; }

    /// <summary>The cluster that was backed up; 0 if unknown.</summary>
    public ulong ClusterId { get; init; }

    /// <summary>The addresses of the cluster's members; null if unknown.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<string>? Hosts { get; init; }

    /// <summary>The clusters that it descends from by restores, its parent first; 0 for an unknown one. Null if none is recorded.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<ulong>? Ancestors { get; init; }

    /// <summary>When the cluster was restored from its parent; null if that is not recorded.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public DateTimeOffset? RestoredAt { get; init; }

    /// <summary>The member that took it.</summary>
    public ulong MemberId { get; init; }

    public long Revision { get; init; }

    /// <summary>Number of keys that exist at the revision.</summary>
    public int Keys { get; init; }

    /// <summary>Number of versions that can still be read.</summary>
    public int Versions { get; init; }

    public int Leases { get; init; }

    /// <summary>CRC32C of the revision and content of every version, in order.</summary>
    public uint KeysHash { get; init; }

    /// <summary>Size of the file in bytes.</summary>
    public long Size { get; init; }

    /// <summary>The hash of the database in the file, in hexadecimal digits.</summary>
    public string Sha256 { get; init => field = value ?? ""; } = ""; // the generated reader passes null for an absent member

    /// <summary>When a drill last restored the backup and found it complete; null if that has not happened.</summary>
    public DateTimeOffset? ProvenAt { get; init; }

    /// <summary>What the last drill found to be wrong; null if nothing.</summary>
    public string? Failure { get; init; }

    /// <summary>The <c>s3://BUCKET/PREFIX</c> that it was copied to; null if it was not.</summary>
    public string? UploadedTo { get; init; }

    /// <summary>Why the last upload failed, or the deletion of old backups that follows it; null if neither did.</summary>
    public string? UploadFailure { get; init; }

    internal BackupRecord With(SavedCluster cluster) => this with
    {
        ClusterId = cluster.Id,
        Hosts = cluster.Hosts.Count > 0 ? [.. cluster.Hosts] : null,
        Ancestors = cluster.Ancestry?.Ancestors.Count > 0 ? [.. cluster.Ancestry.Ancestors] : null,
        RestoredAt = ClusterIdentity.Of(cluster.Id, cluster.Ancestry).RestoredAt,
    };
}

[JsonSerializable(typeof(IReadOnlyList<BackupRecord>))]
internal sealed partial class BackupJson : JsonSerializerContext;
