using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.ControlPlane.ApiServer.Requests.Validation;
using MiniKube.Machinery.Api.Catalogue;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Types.Rbac;

namespace MiniKube.ControlPlane.ApiServer.Resources.Rbac;

public static class ClusterRoleResource
{
    public static ResourceDescriptor Descriptor { get; } = new()
    {
        Type = BuiltInResources.Of<ClusterRole>(),
        Strategy = new ClusterRoleStrategy(),
    };
}

public sealed class ClusterRoleStrategy : TypedStrategy<ClusterRole>
{
    public override bool AllowCreateOnUpdate => true;

    public override string? CheckName(string name, bool prefix) => Names.PathSegment(name, prefix);

    protected override void Validate(RequestContext c, ClusterRole obj, FieldErrors errors)
    {
        RoleRules.Check(obj.Rules, isNamespaced: false, errors);
        for (int i = 0; i < (obj.AggregationRule?.ClusterRoleSelectors?.Count ?? 0); i++)
            SelectorRules.Check(obj.AggregationRule!.ClusterRoleSelectors![i],
                FieldPath.Of("aggregationRule", "clusterRoleSelectors").Index(i), errors);
        if (obj.AggregationRule is { ClusterRoleSelectors: null or { Count: 0 } })
            errors.Required(FieldPath.Of("aggregationRule", "clusterRoleSelectors"),
                "at least one clusterRoleSelector required if aggregationRule is non-nil");
    }
}
