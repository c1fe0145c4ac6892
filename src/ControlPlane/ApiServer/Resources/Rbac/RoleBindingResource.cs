using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.ControlPlane.ApiServer.Requests.Validation;
using MiniKube.Machinery.Api.Catalogue;
using MiniKube.Machinery.Api.Types.Rbac;

namespace MiniKube.ControlPlane.ApiServer.Resources.Rbac;

public static class RoleBindingResource
{
    public static ResourceDescriptor Descriptor { get; } = new()
    {
        Type = BuiltInResources.Of<RoleBinding>(),
        Strategy = new RoleBindingStrategy(),
        Printer = new RoleBindingTable(),
    };
}

/// <summary>The role of a role binding is immutable.</summary>
public sealed class RoleBindingStrategy : DefaultingStrategy<RoleBinding>
{
    private static readonly string[] Kinds = ["Role", "ClusterRole"];

    public override bool AllowCreateOnUpdate => true;

    public override string? CheckName(string name, bool prefix) => Names.PathSegment(name, prefix);

    protected override RoleBinding Default(RoleBinding obj)
    {
        IReadOnlyList<Subject>? subjects = obj.Subjects.Map(RoleRules.WithGroup);
        return ReferenceEquals(subjects, obj.Subjects) ? obj : obj with { Subjects = subjects };
    }

    protected override void Validate(RequestContext c, RoleBinding obj, FieldErrors errors)
    {
        RoleRules.Reference(obj.RoleRef, Kinds, errors);
        RoleRules.Subjects(obj.Subjects, isNamespaced: true, errors);
    }

    protected override void ValidateUpdate(RequestContext c, RoleBinding obj, RoleBinding old, FieldErrors errors)
    {
        Validate(c, obj, errors);
        RoleRules.ReferenceStays(obj.RoleRef, old.RoleRef, errors);
    }
}
