namespace MiniKube.ControlPlane.ControllerManager.Controllers.GarbageCollection;

/// <summary>The uids of owners that are being deleted in the foreground, and of the dependents that block each of them.
/// Not safe for concurrent use.</summary>
internal sealed class WaitingOwners
{
    private readonly Dictionary<string, HashSet<string>> _blockers = new(StringComparer.Ordinal);

    /// <summary>The owners that got a blocker since circles were last broken. Every circle contains one of them.</summary>
    private readonly HashSet<string> _changed = new(StringComparer.Ordinal);

    public bool MayHaveCircles => _changed.Count > 0;

    public bool Contains(string owner) => _blockers.ContainsKey(owner);

    public bool CanRelease(string owner) => _blockers.GetValueOrDefault(owner) is { Count: 0 };

    /// <returns>False if the owner was already waiting.</returns>
    public bool Add(string owner) => !Contains(owner) && _blockers.TryAdd(owner, []);

    public void Remove(string owner)
    {
        _blockers.Remove(owner);
        _changed.Remove(owner);
    }

    public void Block(string owner, string dependent)
    {
        if (_blockers[owner].Add(dependent)) _changed.Add(owner);
    }

    /// <returns>Whether this was the owner's last blocker.</returns>
    public bool Unblock(string owner, string dependent) =>
        _blockers.TryGetValue(owner, out var blockers) && blockers.RemoveAndShrink(dependent) && blockers.Count == 0;

    /// <summary>Removes each blocker that closes a circle, in a depth-first search that visits every owner at most once.</summary>
    /// <returns>The owners that are no longer blocked.</returns>
    public List<string> BreakCircles()
    {
        List<string> released = [];
        HashSet<string> visited = [], onPath = [];
        var path = new Stack<(string Owner, IEnumerator<string> Blockers)>();
        foreach (var start in _changed)
        {
            Visit(start);
            while (path.TryPeek(out var last))
            {
                if (!last.Blockers.MoveNext()) onPath.Remove(path.Pop().Owner);
                else if (!onPath.Contains(last.Blockers.Current)) Visit(last.Blockers.Current);
                else Break(last.Owner, last.Blockers.Current);
            }
        }
        _changed.Clear();
        return released;

        // The set cannot shrink here, because it is being enumerated.
        void Break(string owner, string blocker)
        {
            if (_blockers[owner].Remove(blocker) && CanRelease(owner)) released.Add(owner);
        }

        void Visit(string uid)
        {
            if (!_blockers.TryGetValue(uid, out var blockers) || !visited.Add(uid)) return;
            onPath.Add(uid);
            path.Push((uid, blockers.GetEnumerator()));
        }
    }
}
