using MiniKube.ControlPlane.ControllerManager.Controllers.GarbageCollection;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Client.Rest;
using MiniKube.Machinery.Limits;

namespace MiniKube.ControlPlane.ControllerManager.Protections.GarbageCollection;

/// <summary>The owners whose orphaning has ended although a group could not be searched. A new leader does not know them. Kinds are
/// compared in lower case, which references may use. Safe for concurrent use.</summary>
internal sealed class ReleasedOwners
{
    private static readonly Limit Remembered = new("remembered-orphaning-owners", RecentOwners.Size, "owners")
    {
        IsForTenants = true,
        Amount = "5,000 namespaced and 5,000 cluster-scoped owners",
        Rule = "The owners whose orphaning deletion ended while an API group could not be listed. Dependents of them that the garbage "
            + "collector sees later are still orphaned. Beyond the limit, or after a change of the leader, they are deleted.",
        InKubernetes = "Dependents that are seen after their owner is gone are deleted.",
    };

    private readonly RecentOwners _namespaced = new();

    /// <summary>Separate, so that tenants cannot push them out.</summary>
    private readonly RecentOwners _clusterScoped = new();

    public void Add(PartialObject owner)
    {
        if (SetOf(owner).Add(IdentityOf(owner))) Remembered.Touched();
    }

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
