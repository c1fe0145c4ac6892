using System.Globalization;

namespace MiniKube.ControlPlane.ControllerManager.Controllers.Jobs;

/// <summary>A set of completion indexes, with the text form of Kubernetes: <c>0,2-4</c>. It keeps ranges, because a short text can name
/// two billion indexes.</summary>
public sealed class IndexSet
{
    /// <summary>In order, and with a gap after each.</summary>
    private readonly List<(int First, int Last)> _ranges = [];

    private IndexSet(IEnumerable<(int First, int Last)> ranges)
    {
        foreach (var (first, last) in ranges.Where(r => r.First <= r.Last).Order())
        {
            if (_ranges is [.., var before] && first - 1 <= before.Last) _ranges[^1] = (before.First, Math.Max(before.Last, last));
            else _ranges.Add((first, last));
        }
    }

    public static IndexSet Empty { get; } = new([]);

    public int Count => _ranges.Sum(r => r.Last - r.First + 1);

    /// <summary>Parses the text form. Invalid parts, and indexes of <paramref name="limit"/> and above, are ignored.</summary>
    public static IndexSet Parse(string? text, int limit) => new(
        from part in (text ?? "").Split(',')
        let ends = part.Split('-')
        let first = Number(ends[0])
        where first is not null
        select (first.Value, Math.Min(Number(ends[^1]) ?? first.Value, limit - 1)));

    public bool Contains(int index)
    {
        var found = _ranges.BinarySearch((index, int.MaxValue));
        return found >= 0 || (~found > 0 && index <= _ranges[~found - 1].Last);
    }

    /// <summary>The number of indexes that are in both sets.</summary>
    public int CountIn(IndexSet other) => Count - (new IndexSet([.. _ranges, .. other._ranges]).Count - other.Count);

    public IndexSet With(IEnumerable<int> more) => new([.. _ranges, .. more.Select(i => (i, i))]);

    public IndexSet Without(IndexSet other) => new(new IndexSet([.. Gaps(), .. other._ranges]).Gaps());

    /// <summary>Three or more consecutive indexes are written as a range.</summary>
    public override string ToString() => string.Join(',', _ranges.Select(r => r.First == r.Last
        ? r.First.ToString(CultureInfo.InvariantCulture)
        : string.Create(CultureInfo.InvariantCulture, $"{r.First}{(r.Last == r.First + 1 ? ',' : '-')}{r.Last}")));

    private IEnumerable<(int First, int Last)> Gaps() =>
        _ranges.Select(r => r.Last + 1).Prepend(0).Zip(_ranges.Select(r => r.First - 1).Append(int.MaxValue - 1));

    private static int? Number(string text) =>
        int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var number) ? number : null;
}
