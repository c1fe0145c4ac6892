using Etcdserverpb;
using static Etcdserverpb.Compare.Types;

namespace MiniKube.ControlPlane.Store.Mvcc;

/// <summary>Evaluates the compares of a transaction against a view.</summary>
internal static class TxnCompare
{
    /// <summary>Whether all compares are true; null if a compaction has removed a value from the view.</summary>
    public static bool? All(MvccView view, IEnumerable<Compare> compares)
    {
        foreach (var compare in compares)
        {
            var holds = Holds(view, compare);
            if (holds != true) return holds;
        }

        return true;
    }

    private static bool? Holds(MvccView view, Compare compare)
    {
        var range = KeyRange.Of(compare.Key, compare.RangeEnd);
        if (range.IsSingle)
        {
            return view.TryGet(range.From, view.Revision, out var history, out var version)
                ? Holds(view, compare, history, version)
                : HoldsForMissingKey(compare);
        }

        var any = false;
        var cursor = new KeyCursor(view.Root, range);
        while (cursor.MoveNext())
        {
            if (!cursor.Current.TryVisibleAt(view.Revision, out var version)) continue;
            any = true;
            var holds = Holds(view, compare, cursor.Current, version);
            if (holds != true) return holds;
        }

        return any || HoldsForMissingKey(compare);
    }

    /// <summary>A missing key counts as one whose revisions, version and lease are 0. Comparing its value is always false.</summary>
    private static bool HoldsForMissingKey(Compare compare) =>
        compare.Target != CompareTarget.Value && Decide(0L.CompareTo(Wanted(compare)), compare.Result);

    private static bool? Holds(MvccView view, Compare compare, KeyHistory history, in KeyVersion version)
    {
        int? order = compare.Target switch
        {
            CompareTarget.Version => version.Version.CompareTo(compare.Version),
            CompareTarget.Create => version.CreateRevision.CompareTo(compare.CreateRevision),
            CompareTarget.Mod => version.Main.CompareTo(compare.ModRevision),
            CompareTarget.Lease => version.Lease.CompareTo(compare.Lease),
            _ => view.Load(history, version, withValue: true)?.Value.Span.SequenceCompareTo(compare.Value.Span),
        };
        return order is { } known ? Decide(known, compare.Result) : null;
    }

    private static long Wanted(Compare compare) => compare.Target switch
    {
        CompareTarget.Version => compare.Version,
        CompareTarget.Create => compare.CreateRevision,
        CompareTarget.Mod => compare.ModRevision,
        CompareTarget.Lease => compare.Lease,
        _ => 0,
    };

    private static bool Decide(int order, CompareResult wanted) => wanted switch
    {
        CompareResult.Equal => order == 0,
        CompareResult.NotEqual => order != 0,
        CompareResult.Greater => order > 0,
        CompareResult.Less => order < 0,
        _ => true,
    };
}
