using MiniKube.ControlPlane.ControllerManager.Controllers.Namespaces;
using MiniKube.ControlPlane.ControllerManager.Protections.Monitoring;
using MiniKube.Machinery.Client.Rest;
using MiniKube.Machinery.Limits;

namespace MiniKube.ControlPlane.ControllerManager.Protections;

/// <summary>Limits the memory for the deletion of one namespace, because hundreds can be deleted at the same time.</summary>
internal sealed class ContentLimits : IContentLimits
{
    public const int MostNames = 500;
    public const int MostFinalizers = 100;

    private static readonly Limit Listed = new("namespace-deletion-list", MetadataBudget.DefaultLimit, "bytes")
    {
        IsForTenants = true,
        Rule = "The metadata that the namespace controller reads of one resource in one pass: about 80,000 objects. The rest is deleted "
            + "with them, or in a later pass.",
        InKubernetes = "No limit.",
    };

    private static readonly Limit Names = new("namespace-deletion-names", MostNames, "objects")
    {
        IsForTenants = true,
        Rule = "The objects of a resource without `deletecollection` that the namespace controller deletes in one pass. The others follow.",
        InKubernetes = "No limit.",
    };

    private static readonly Limit Finalizers = new("namespace-deletion-finalizers", MostFinalizers, "finalizers")
    {
        IsForTenants = true,
        Rule = "The different finalizers that the conditions of a terminating namespace list. Further ones are left out.",
        InKubernetes = "No limit.",
    };

    public ResourceClient<PartialObject> Observe(ResourceClient<PartialObject> objects, Action<PartialObject?> listed)
    {
        var budget = new MetadataBudget(Listed.Max, Listed);
        return MetadataBudget.Measured(objects, (item, bytes) =>
        {
            budget.Take(bytes);
            listed(item);
        });
    }

    public bool KeepsName(int kept) => HasRoom(Names, kept);

    public bool KeepsFinalizer(int kept) => HasRoom(Finalizers, kept);

    private static bool HasRoom(Limit limit, int kept)
    {
        if (kept >= limit.Max) limit.Reached();
        return kept < limit.Max;
    }
}
