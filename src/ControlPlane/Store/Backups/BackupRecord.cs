using System.Text.Json.Serialization;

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

    /// <summary>The cluster that was backed up.</summary>
    public ulong ClusterId { get; init; }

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
}

[JsonSerializable(typeof(IReadOnlyList<BackupRecord>))]
internal sealed partial class BackupJson : JsonSerializerContext;
