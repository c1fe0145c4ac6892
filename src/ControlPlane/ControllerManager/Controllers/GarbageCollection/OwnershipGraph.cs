using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Client.Rest;

namespace MiniKube.ControlPlane.ControllerManager.Controllers.GarbageCollection;

/// <summary>The work that follows from a change of the graph: objects to check, and owners whose dependents are to be orphaned.</summary>
public sealed record GraphWork
{
    public List<string> Check { get; } = [];

    public List<string> Orphan { get; } = [];

    /// <summary>Owners that no longer wait for orphaning, or now wait in another scope.</summary>
    public List<string> StopOrphaning { get; } = [];

    /// <summary>Whether <see cref="OwnershipGraph.BreakCircles"/> must be called.</summary>
    public bool MayHaveCircles { get; set; }
}

/// <summary>
/// The owners and dependents of objects of all kinds. Changes return the work that follows from them. Safe for concurrent use.
/// </summary>
public sealed class OwnershipGraph
{
    public const string ForegroundFinalizer = "foregroundDeletion";
    public const string OrphanFinalizer = "orphan";
    private readonly Lock _gate = new();
    private readonly Dictionary<string, GraphNode> _nodes = new(StringComparer.Ordinal);
    private readonly Dictionary<string, HashSet<string>> _dependents = new(StringComparer.Ordinal);
    private readonly Dictionary<SearchScope, HashSet<string>> _orphaning = [];
    private readonly WaitingOwners _waiting = new();

    public GraphNode? Find(string uid)
    {
        lock (_gate) return _nodes.GetValueOrDefault(uid);
    }

    public IReadOnlyList<GraphNode> DependentsOf(string uid)
    {
        lock (_gate) return _dependents.TryGetValue(uid, out var all) ? [.. all.Select(d => _nodes[d])] : [];
    }

    public bool HasDependents(string uid)
    {
        lock (_gate) return _dependents.ContainsKey(uid);
    }

    /// <summary>False if the graph has an object of another resource with this uid.</summary>
    public bool IsDependent(PartialObject item, string owner)
    {
        lock (_gate)
            return _dependents.GetValueOrDefault(owner)?.Contains(item.Uid) == true && !IsOfAnother(item.Resource.GroupResource, item.Uid);
    }

    /// <summary>Whether this owner is being deleted in the foreground and no dependent blocks it.</summary>
    public bool CanRelease(string uid)
    {
        lock (_gate) return _waiting.CanRelease(uid);
    }

    /// <summary>Lets one owner in each circle stop waiting for the next, because objects that own each other would never be deleted.
    /// It may visit all waiting owners, so do not call it for each change.</summary>
    public GraphWork BreakCircles()
    {
        var work = new GraphWork();
        lock (_gate) work.Check.AddRange(_waiting.BreakCircles());
        return work;
    }

    public int Count
    {
        get
        {
            lock (_gate) return _nodes.Count;
        }
    }

    public List<string> WaitingForOrphaning(SearchScope scope)
    {
        lock (_gate) return [.. _orphaning.GetValueOrDefault(scope) ?? []];
    }

    /// <summary>The uids of the virtual nodes of some kinds.</summary>
    public List<string> VirtualNodesOf(IReadOnlySet<GroupKind> kinds)
    {
        lock (_gate) return [.. _nodes.Values.Where(n => n.IsVirtual && kinds.Contains(KindOf(n.Reference!))).Select(n => n.Uid)];

        static GroupKind KindOf(OwnerReference owner) => new(OwnerIdentity.Of(owner, "").Group, owner.Kind);
    }

    /// <summary>All work that can be pending for the worker of an API group: the nodes in it, those that name an owner in it, and any
    /// orphaning deletion.</summary>
    public GraphWork WorkOf(string group)
    {
        var work = new GraphWork();
        lock (_gate)
        {
            work.Check.AddRange(_nodes.Values.Where(n => n.Group == group || n.HasOwnerIn(group)).Select(n => n.Uid));
            work.Orphan.AddRange(_orphaning.Values.SelectMany(uids => uids));
        }
        return work;
    }

    /// <summary>Adds or updates an object. A stored object replaces an aggregated one that has claimed its uid.</summary>
    public GraphWork Upsert(PartialObject now, bool isAggregated = false)
    {
        var work = new GraphWork();
        lock (_gate)
        {
            if (IsOfAnother(now.Resource.GroupResource, now.Uid))
            {
                if (isAggregated || !_nodes[now.Uid].IsAggregated) return work;
                Remove(now.Uid, work);
            }
            var before = _nodes.GetValueOrDefault(now.Uid);
            var node = new GraphNode { Uid = now.Uid, Object = now, Group = now.Resource.Group, IsAggregated = isAggregated };
            _nodes[now.Uid] = node;
            Relink(before?.Object?.Owners ?? [], now, work);
            if (before is { IsVirtual: true }) work.Check.AddRange(NamingAnother(now));
            UpdateOrphaning(node.Uid, before?.OrphaningScope, node.OrphaningScope, work);
            UpdateBlocked(before?.Object, now, work);
            if (!node.WaitsForDependents) _waiting.Remove(node.Uid);
            else if (_waiting.Add(node.Uid)) StartWaiting(node.Uid, work);
            work.MayHaveCircles = _waiting.MayHaveCircles;
        }
        return work;
    }

    /// <summary>Removes an owner that does not exist where its dependents look for it. If an object with this uid was reported in the
    /// meantime, it stays: the reference named another one.</summary>
    public GraphWork RemoveVirtual(string uid)
    {
        var work = new GraphWork();
        lock (_gate)
        {
            if (_nodes.GetValueOrDefault(uid) is { IsVirtual: true }) _nodes.Remove(uid);
            work.Check.AddRange(_dependents.GetValueOrDefault(uid) ?? []);
        }
        return work;
    }

    /// <summary>Removes an object that was deleted.</summary>
    public GraphWork Remove(GroupResource resource, string uid)
    {
        var work = new GraphWork();
        lock (_gate)
        {
            if (!IsOfAnother(resource, uid)) Remove(uid, work);
        }
        return work;
    }

    private void Remove(string uid, GraphWork work)
    {
        if (!_nodes.Remove(uid, out var node)) return;
        _waiting.Remove(uid);
        UpdateOrphaning(uid, node.OrphaningScope, null, work);
        foreach (var owner in node.Object?.Owners ?? []) Unlink(owner.Uid, uid, work);
        // The dependents still refer to the object and remain linked to it until each of them is processed.
        work.Check.AddRange(_dependents.GetValueOrDefault(uid) ?? []);
    }

    private void UpdateOrphaning(string uid, SearchScope? before, SearchScope? now, GraphWork work)
    {
        if (before == now) return;
        if (before is not null)
        {
            _orphaning[before].RemoveAndShrink(uid);
            if (_orphaning[before].Count == 0) _orphaning.Remove(before);
            work.StopOrphaning.Add(uid);
        }
        if (now is null) return;
        if (!_orphaning.TryGetValue(now, out var owners)) _orphaning[now] = owners = [];
        owners.Add(uid);
        work.Orphan.Add(uid);
    }

    /// <summary>An aggregated API server can report any uid, including that of an object in another group.</summary>
    private bool IsOfAnother(GroupResource resource, string uid) =>
        _nodes.GetValueOrDefault(uid)?.Object is { } known && known.Resource.GroupResource != resource;

    /// <summary>The dependents whose references have the uid of this owner but name another object, which may not exist.</summary>
    private IEnumerable<string> NamingAnother(PartialObject owner)
    {
        var identity = OwnerIdentity.Of(owner);
        return (_dependents.GetValueOrDefault(owner.Uid) ?? []).Where(
            d => _nodes[d].Object is { } dependent
                && dependent.Owners.Any(r => r.Uid == owner.Uid && !identity.IsNamedBy(r, dependent.Namespace)));
    }

    /// <summary>A reference that names another object than the owner of its uid does not block.</summary>
    private bool Blocks(OwnerReference reference, string ns) => reference.BlockOwnerDeletion == true && _waiting.Contains(reference.Uid)
        && OwnerIdentity.Of(_nodes[reference.Uid].Object!).IsNamedBy(reference, ns);

    private void StartWaiting(string owner, GraphWork work)
    {
        foreach (var uid in _dependents.GetValueOrDefault(owner) ?? [])
        {
            var dependent = _nodes[uid].Object!;
            if (dependent.Owners.Any(r => r.Uid == owner && Blocks(r, dependent.Namespace))) _waiting.Block(owner, uid);
            work.Check.Add(uid);
        }
        work.Check.Add(owner);
    }

    /// <summary>Only a reference that starts to block is added, so that an update does not restore a circle that was broken.</summary>
    private void UpdateBlocked(PartialObject? before, PartialObject now, GraphWork work)
    {
        var blocked = BlockedBy(now).ToList();
        foreach (var owner in blocked.Except(BlockedBy(before))) _waiting.Block(owner, now.Uid);
        foreach (var owner in BlockedBy(before).Except(blocked)) Unblock(owner, now.Uid, work);
        if (blocked.Count > 0 && !now.IsBeingDeleted) work.Check.Add(now.Uid);
    }

    private IEnumerable<string> BlockedBy(PartialObject? dependent) =>
        dependent?.Owners.Where(r => Blocks(r, dependent.Namespace)).Select(r => r.Uid) ?? [];

    private void Unblock(string owner, string dependent, GraphWork work)
    {
        if (_waiting.Unblock(owner, dependent)) work.Check.Add(owner);
    }

    private void Relink(IReadOnlyList<OwnerReference> before, PartialObject now, GraphWork work)
    {
        foreach (var gone in before.Select(b => b.Uid).Except(now.Owners.Select(o => o.Uid), StringComparer.Ordinal))
            Unlink(gone, now.Uid, work);
        foreach (var owner in now.Owners)
        {
            if (!_dependents.TryGetValue(owner.Uid, out var siblings)) _dependents[owner.Uid] = siblings = [];
            var isNew = siblings.Add(now.Uid);
            var known = _nodes.GetValueOrDefault(owner.Uid);
            if (known is null && (!isNew || now.IsBeingDeleted))
            {
                // A virtual node for an owner that is known to be absent would have all of its dependents checked for each event.
                work.Check.Add(now.Uid);
            }
            else if (known is null)
            {
                _nodes[owner.Uid] = new GraphNode
                {
                    Uid = owner.Uid,
                    Reference = owner,
                    ReferenceNamespace = now.Namespace,
                    Group = now.Resource.Group,
                };
                work.Check.Add(owner.Uid);
            }
            else if (known.Object is { } named && !OwnerIdentity.Of(named).IsNamedBy(owner, now.Namespace))
            {
                // The reference names another object, which may not exist.
                work.Check.Add(now.Uid);
            }
            else if (isNew && known.Reference is { } first
                && OwnerIdentity.Of(first, known.ReferenceNamespace) != OwnerIdentity.Of(owner, now.Namespace))
            {
                // Only the first reference to a virtual node is verified, and it may be one that cannot be resolved.
                work.Check.Add(now.Uid);
            }
        }
    }

    private void Unlink(string owner, string dependent, GraphWork work)
    {
        if (!_dependents.TryGetValue(owner, out var siblings)) return;
        siblings.RemoveAndShrink(dependent);
        Unblock(owner, dependent, work);
        if (siblings.Count > 0) return;
        _dependents.Remove(owner);
        if (_nodes.GetValueOrDefault(owner) is { IsVirtual: true }) _nodes.Remove(owner);
    }
}
