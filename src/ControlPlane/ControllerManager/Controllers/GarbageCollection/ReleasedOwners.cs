using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Client.Rest;

namespace MiniKube.ControlPlane.ControllerManager.Controllers.GarbageCollection;

/// <summary>The owners whose orphaning has ended although a group could not be searched. A new leader does not know them. Kinds are
/// compared in lower case, which references may use. Safe for concurrent use.</summary>
internal sealed class ReleasedOwners
{
    private readonly RecentOwners _namespaced = new();

    /// <summary>Separate, so that tenants cannot push them out.</summary>
    private readonly RecentOwners _clusterScoped = new();

    public void Add(PartialObject owner) => SetOf(owner).Add(IdentityOf(owner));

    /// <summary>For an owner that is back because the store was restored.</summary>
    public void Remove(PartialObject owner) => SetOf(owner).Remove(IdentityOf(owner));

    public bool Contains(OwnerReference reference, string ns)
    {
        reference = reference with { Kind = reference.Kind.ToLowerInvariant() };
        return _namespaced.Contains(reference, ns) || _clusterScoped.Contains(reference, "");
    }

    private static OwnerIdentity IdentityOf(PartialObject owner) =>
        OwnerIdentity.Of(owner) with { Kind = owner.Resource.Kind.ToLowerInvariant() };

    private RecentOwners SetOf(PartialObject owner) => owner.Namespace.Length > 0 ? _namespaced : _clusterScoped;
}
