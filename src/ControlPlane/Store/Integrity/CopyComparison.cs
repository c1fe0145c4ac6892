using MiniKube.ControlPlane.Store.Consensus;
using MiniKube.ControlPlane.Store.Membership;

namespace MiniKube.ControlPlane.Store.Integrity;

/// <summary>Compares the hashes of the other members with this one's.</summary>
/// <param name="Agreeing">Members with the same data.</param>
/// <param name="Differing">Members with other data at the same revision and the same compaction, or with a missing value.</param>
/// <param name="Unknown">Members that cannot be compared: not reachable, too far behind, compacted at another revision, or of an older
/// release.</param>
internal sealed record CopyComparison(IReadOnlyList<Member> Agreeing, IReadOnlyList<Member> Differing, IReadOnlyList<Member> Unknown)
{
    /// <summary>Whether a majority of the members agrees with this one.</summary>
    public bool IsConfirmed { get; private init; }

    /// <summary>Whether a majority of the members agrees on other data.</summary>
    public bool IsOutvoted { get; private init; }

    public static CopyComparison Of(HistoryHash own, IEnumerable<(Member Member, HistoryHash? Hash)> others)
    {
        var groups = others.ToLookup(o => Judge(own, o.Hash));

        // A learner that cannot be compared is probably still catching up.
        var counted = 1 + groups[true].Count() + groups[false].Count() + groups[null].Count(o => !o.Member.IsLearner);
        var majority = (counted / 2) + 1;
        return new CopyComparison(Members(true), Members(false), Members(null))
        {
            IsConfirmed = groups[true].Count() + 1 >= majority,
            IsOutvoted = groups[false].Where(o => o.Hash != HistoryHash.Damaged).CountBy(o => o.Hash!.Hash).Any(n => n.Value >= majority),
        };

        Member[] Members(bool? agrees) => [.. groups[agrees].Select(o => o.Member)];
    }

    /// <summary>Member names for log messages.</summary>
    public static string Names(IEnumerable<Member> members) =>
        string.Join(
            ", ",
            members.Select(m => m.Name.Length > 0 ? m.Name : m.Id.ToString("x", System.Globalization.CultureInfo.InvariantCulture)).Order(
                StringComparer.Ordinal));

    private static bool? Judge(HistoryHash own, HistoryHash? other)
    {
        if (other == HistoryHash.Damaged) return false;
        if (other is null || other.Revision != own.Revision || other.CompactRevision != own.CompactRevision) return null;
        return other.Hash == own.Hash;
    }
}
