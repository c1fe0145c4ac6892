using System.Text.Json.Serialization;
using MiniKube.ControlPlane.Store.Backups.Etcd;
using MiniKube.ControlPlane.Store.Mvcc;


namespace MiniKube.ControlPlane.Store.Operations.Recovery;

/// <summary>What can be learned about a member from its folder.</summary>
public sealed record MemberReport
{
    public required string DataDir { get; init; }

    /// <summary>Why the folder could not be read; null if it could.</summary>
    public string? Unreadable { get; init; }

    public string Name { get; init; } = "";

    public ulong MemberId { get; init; }

    public ulong ClusterId { get; init; }

    public ulong Term { get; init; }

    /// <summary>Entries up to this index are known to be stored by a majority.</summary>
    public ulong Committed { get; init; }

    public ulong LastIndex { get; init; }

    public ulong LastTerm { get; init; }

    public long Revision { get; init; }

    public int Keys { get; init; }

    /// <summary>The names of the voting members, according to this one.</summary>
    public IReadOnlyList<string> Voters { get; init; } = [];

    /// <summary>Whether this member is one of them.</summary>
    public bool IsVoter { get; init; }

    public IReadOnlyList<string> PeerUrls { get; init; } = [];

    /// <summary>The peer URLs of all other members, according to this one.</summary>
    public IReadOnlyList<string> OtherPeerUrls { get; init; } = [];

    /// <summary>Reads a folder. Errors become part of the report.</summary>
    public static async Task<MemberReport> OfAsync(string dataFolder, CancellationToken cancellationToken)
    {
        try
        {
            using var member = await OfflineMember.ReadAsync(dataFolder, cancellationToken);
            return Of(member);
        }
        catch (Exception e) when (e is IOException or InvalidDataException or UnauthorizedAccessException)
        {
            return new MemberReport { DataDir = dataFolder, Unreadable = e.Message };
        }
    }

    internal static MemberReport Of(OfflineMember member)
    {
        var self = member.Members.Find(member.Owner.MemberId);
        return new MemberReport
        {
            DataDir = member.DataFolder,
            Name = self?.Name ?? "",
            MemberId = member.Owner.MemberId,
            ClusterId = member.Owner.ClusterId,
            Term = member.HardState.Term,
            Committed = member.HardState.Commit,
            LastIndex = member.LastIndex,
            LastTerm = member.LastTerm,
            Revision = member.State.View.Revision,
            Keys = LiveKeys(member.State.View),
            Voters = [.. member.Members.Members.Where(m => !m.IsLearner).Select(
                m => m.Name.Length > 0 ? m.Name : m.Id.ToString("x", System.Globalization.CultureInfo.InvariantCulture))],
            IsVoter = self is { IsLearner: false },
            PeerUrls = [.. self?.PeerUrls ?? []],
            OtherPeerUrls = [.. member.Members.Members.Where(m => m.Id != member.Owner.MemberId).SelectMany(m => m.PeerUrls)],
        };
    }

    private static int LiveKeys(MvccView view) => new RevisionBucket(view).LiveKeys;
}

[JsonSerializable(typeof(IReadOnlyList<MemberReport>))]
internal sealed partial class ReportJson : JsonSerializerContext;
