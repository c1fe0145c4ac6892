using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Client.Rest;

namespace MiniKube.ControlPlane.ControllerManager.Controllers.GarbageCollection;

/// <summary>An object in the graph. A virtual node is only known from the owner references of its dependents.</summary>
public sealed record GraphNode
{
    public required string Uid { get; init; }

    /// <summary>Null if the node is virtual.</summary>
    public PartialObject? Object { get; init; }

    /// <summary>The owner reference of a dependent, if the node is virtual.</summary>
    public OwnerReference? Reference { get; init; }

    public string ReferenceNamespace { get; init; } = "";

    /// <summary>The API group of the object or, if the node is virtual, of the dependent that has named it.</summary>
    public string Group { get; init; } = "";

    /// <summary>Whether an aggregated API server has reported the object.</summary>
    public bool IsAggregated { get; init; }

    public bool IsVirtual => Object is null;

    public bool HasOwnerIn(string group) => (Object?.Owners ?? [Reference!]).Any(o => OwnerIdentity.Of(o, "").Group == group);

    /// <summary>Whether it takes many requests to find out if the owners exist.</summary>
    public bool IsSlow => Object is null or { Owners.Count: > 4 };

    /// <summary>Whether the object is being deleted in the foreground, so that it waits until its dependents are gone.</summary>
    public bool WaitsForDependents => Object is { IsBeingDeleted: true } && Object.Finalizers.Contains(OwnershipGraph.ForegroundFinalizer);

    public bool WaitsForOrphaning => Object is { IsBeingDeleted: true } && Object.Finalizers.Contains(OwnershipGraph.OrphanFinalizer);
}

/// <summary>The work that follows from a change of the graph: objects to check, and owners whose dependents are to be orphaned.</summary>
public sealed record GraphWork
{
    public List<string> Check { get; } = [];

    public List<string> Orphan { get; } = [];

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

    public bool IsDependent(string uid, string owner)
    {
        lock (_gate) return _dependents.GetValueOrDefault(owner)?.Contains(uid) == true;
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

    public List<GraphNode> WaitingForOrphaning()
    {
        lock (_gate) return [.. _nodes.Values.Where(n => n.WaitsForOrphaning)];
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
            work.Orphan.AddRange(_nodes.Values.Where(n => n.WaitsForOrphaning).Select(n => n.Uid));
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
            if (node.WaitsForOrphaning && before is not { WaitsForOrphaning: true }) work.Orphan.Add(node.Uid);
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
        foreach (var owner in node.Object?.Owners ?? []) Unlink(owner.Uid, uid, work);
        // The dependents still refer to the object and remain linked to it until each of them is processed.
        work.Check.AddRange(_dependents.GetValueOrDefault(uid) ?? []);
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
