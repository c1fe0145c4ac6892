using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.ControlPlane.ApiServer.Requests.Validation;
using MiniKube.Machinery.Api.Catalogue;
using MiniKube.Machinery.Api.Types.Rbac;

namespace MiniKube.ControlPlane.ApiServer.Resources.Rbac;

public static class RoleResource
{
    public static ResourceDescriptor Descriptor { get; } = new()
    {
        Type = BuiltInResources.Of<Role>(),
        Strategy = new RoleStrategy(),
    };
}

public sealed class RoleStrategy : TypedStrategy<Role>
{
    public override bool AllowCreateOnUpdate => true;

    public override string? CheckName(string name, bool prefix) => Names.PathSegment(name, prefix);

    protected override void Validate(RequestContext c, Role obj, FieldErrors errors) =>
        RoleRules.Check(obj.Rules, isNamespaced: true, errors);
}
