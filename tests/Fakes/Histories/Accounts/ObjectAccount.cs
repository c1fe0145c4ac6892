using MiniKube.Fakes.Histories.Timelines;
using MiniKube.Machinery.Histories.Objects;

namespace MiniKube.Fakes.Histories.Accounts;

/// <summary>
/// The store's own account of what became of all objects, in order of revision; what API servers showed is held against it.
/// </summary>
public sealed class ObjectAccount
{
    private readonly List<ObjectChange> _changes;
    private readonly Timeline _states;
    private readonly List<string> _keys;

    public ObjectAccount(IEnumerable<ObjectChange> changes)
    {
        _changes = [.. changes];
        _states = new Timeline(_changes.Select(c => new Change(c.Revision, c.Key, c.Object?.ToString(), 0, 0)));
        _keys = [.. _changes.Select(c => c.Key).Distinct(StringComparer.Ordinal)];
    }

    /// <summary>
    /// What a watch must tell whose selector takes these objects: one that comes to match is added, one that ceases to is deleted.
    /// </summary>
    public Timeline Events(Func<ObjectState, bool> selects)
    {
        var last = new Dictionary<string, ObjectState?>(StringComparer.Ordinal);
        var events = new List<Change>();
        foreach (var (revision, key, now) in _changes)
        {
            var before = last.GetValueOrDefault(key);
            last[key] = now;
            var was = before is not null && selects(before);
            if (now is not null && selects(now)) events.Add(ObjectChange.Event(revision, key, was ? "MODIFIED" : "ADDED", now));
            else if (was) events.Add(ObjectChange.Event(revision, key, "DELETED", before!));
        }

        return new Timeline(events);
    }

    /// <summary>
    /// Everything wrong with lists and answers, a line each: what they show is not the state at their revision, or that is not a revision
    /// they may show.
    /// </summary>
    public IEnumerable<string> Check(IReadOnlyCollection<ObjectList> lists, IReadOnlyCollection<ObjectOperation> operations) =>
        lists.SelectMany(Content)
            .Concat(Freshness(lists, operations))
            .Concat(operations.Where(o => !o.IsDryRun).Select(Acknowledged).OfType<string>());

    /// <summary>What is wrong with a read that may be old; null when nothing is.</summary>
    public string? Check(OldRead read)
    {
        if (read.Shown is not { } shown)
        {
            var wasAbsent = StateAt(read.Key, read.AtLeast) is null
                || _changes.Exists(c => c.Key == read.Key && c.Object is null && c.Revision > read.AtLeast);
            return wasAbsent ? null : $"{read.What}: {read.Key} was never absent from {read.AtLeast} on";
        }

        var at = Math.Max(read.AtLeast, shown.Revision);
        return StateAt(read.Key, at) == shown.ToString()
            ? null
            : $"{read.What}: {shown}, but at {at} it was {StateAt(read.Key, at) ?? "absent"}";
    }

    /// <summary>
    /// False for an operation of unknown outcome that certainly did not happen: nothing that became of the object is what it would have
    /// done.
    /// </summary>
    public bool MayHaveHappened(ObjectOperation operation)
    {
        if (operation.Answer is not null) return true;
        ObjectState? before = null;
        foreach (var change in _changes.Where(c => c.Key == operation.Key))
        {
            if (Equals(operation.Rule(before).After, change.Object)) return true;
            before = change.Object;
        }

        return false;
    }

    private IEnumerable<string> Content(ObjectList list)
    {
        if (list.Exactly is { } exact && list.Revision != exact) yield return $"{list.What}: shows revision {list.Revision}, not {exact}";
        if (list.Revision < list.AtLeast) yield return $"{list.What}: shows revision {list.Revision}, older than {list.AtLeast}";
        foreach (var key in _keys.Union(list.Items.Keys, StringComparer.Ordinal))
        {
            var (shown, was) = (list.Items.GetValueOrDefault(key)?.ToString(), StateAt(key, list.Revision));
            if (shown != was)
                yield return $"{list.What}: at {list.Revision} {key} was {was ?? "absent"}, the list has {shown ?? "nothing"}";
        }
    }

    /// <summary>What was shown to its writer or reader is what the store has at that revision, unless it was deleted with it.</summary>
    private string? Acknowledged(ObjectOperation operation)
    {
        if (operation.Answer is not { Object: { } shown, Revision: { } revision }) return null;
        var isDeletion = _states.At(revision).Any(c => c.Key == operation.Key && c.Value is null);
        return isDeletion || StateAt(operation.Key, revision) == $"{shown}@{revision}"
            ? null
            : $"not so in the store, where it is {StateAt(operation.Key, revision) ?? "absent"}: {operation}";
    }

    /// <summary>Revisions that had been answered are in the past of every consistent list that is called later.</summary>
    private static IEnumerable<string> Freshness(IReadOnlyCollection<ObjectList> lists, IReadOnlyCollection<ObjectOperation> operations)
    {
        var known = new Queue<(long Returned, long Revision)>(lists.Select(l => (l.Returned, l.Revision))
            .Concat(operations.Where(o => o.Answer?.Revision is not null).Select(o => (o.Returned!.Value, o.Answer!.Revision!.Value)))
            .OrderBy(k => k.Item1));
        long newest = 0;
        foreach (var list in lists.Where(l => l.IsConsistent).OrderBy(l => l.Called))
        {
            while (known.TryPeek(out var next) && next.Returned < list.Called) newest = Math.Max(newest, known.Dequeue().Revision);
            if (list.Revision < newest) yield return $"{list.What}: shows revision {list.Revision}, {newest} had been answered before";
        }
    }

    private string? StateAt(string key, long revision) =>
        _states.StateAt(key, revision) is { } state ? $"{state.Value}@{state.ModRevision}" : null;
}
