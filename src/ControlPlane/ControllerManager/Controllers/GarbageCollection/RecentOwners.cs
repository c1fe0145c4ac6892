using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Client.Rest;

namespace MiniKube.ControlPlane.ControllerManager.Controllers.GarbageCollection;

/// <summary>
/// The object that an owner reference names. The uid alone is not enough, because anybody can write the uid of an object in another
/// namespace.
/// </summary>
/// <param name="Namespace">Empty for a cluster-scoped owner.</param>
public readonly record struct OwnerIdentity(string Group, string Kind, string Namespace, string Name, string Uid)
{
    public static OwnerIdentity Of(PartialObject item) => new(item.Resource.Group, item.Resource.Kind, item.Namespace, item.Name, item.Uid);

    public static OwnerIdentity Of(OwnerReference reference, string ns)
    {
        var slash = reference.ApiVersion.IndexOf('/', StringComparison.Ordinal);
        return new OwnerIdentity(slash < 0 ? "" : reference.ApiVersion[..slash], reference.Kind, ns, reference.Name, reference.Uid);
    }

    /// <summary>Whether an owner reference of an object in this namespace names this owner. Its kind may be in lower case.</summary>
    public bool IsNamedBy(OwnerReference reference, string ns)
    {
        var named = Of(reference, Namespace.Length == 0 ? "" : ns);
        return named == this || named == this with { Kind = Kind.ToLowerInvariant() };
    }
}

/// <summary>A set of the last few thousand owners that were added. Safe for concurrent use.</summary>
public sealed class RecentOwners
{
    public const int Size = 5000;
    private readonly Lock _gate = new();
    private readonly HashSet<OwnerIdentity> _known = [];
    private readonly Queue<OwnerIdentity> _order = new();

    public bool Contains(OwnerReference reference, string ns)
    {
        var owner = OwnerIdentity.Of(reference, ns);
        lock (_gate) return _known.Contains(owner) || _known.Contains(owner with { Namespace = "" });
    }

    /// <returns>Whether the oldest owner was dropped.</returns>
    public bool Add(OwnerIdentity owner)
    {
        lock (_gate)
        {
            if (!_known.Add(owner)) return false;
            _order.Enqueue(owner);
            return _order.Count > Size && _known.Remove(_order.Dequeue());
        }
    }

    public void Remove(OwnerIdentity owner)
    {
        lock (_gate) _known.Remove(owner);
    }

    /// <summary>Removes an observed object and its newly referenced owners from the set. Restoring the store brings back deleted
    /// objects with their uids, and a dependent may be observed before its owner.</summary>
    /// <param name="before">The state of the object that was reported last, if any.</param>
    public void Forget(PartialObject now, PartialObject? before)
    {
        lock (_gate)
        {
            _known.Remove(OwnerIdentity.Of(now));
            if (now.IsBeingDeleted) return;
            foreach (var owner in before is { IsBeingDeleted: false } ? now.Owners.Except(before.Owners) : now.Owners)
            {
                _known.Remove(OwnerIdentity.Of(owner, now.Namespace));
                _known.Remove(OwnerIdentity.Of(owner, ""));
            }
        }
    }
}
