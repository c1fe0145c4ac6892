using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.ControlPlane.ApiServer.Requests.Validation;
using MiniKube.Machinery.Api.Catalogue;
using MiniKube.Machinery.Api.Types.Rbac;

namespace MiniKube.ControlPlane.ApiServer.Resources.Rbac;

public static class ClusterRoleBindingResource
{
    public static ResourceDescriptor Descriptor { get; } = new()
    {
        Type = BuiltInResources.Of<ClusterRoleBinding>(),
        Strategy = new ClusterRoleBindingStrategy(),
        Printer = new ClusterRoleBindingTable(),
    };
}

/// <summary>The role of a cluster role binding is immutable.</summary>
public sealed class ClusterRoleBindingStrategy : DefaultingStrategy<ClusterRoleBinding>
{
    private static readonly string[] Kinds = ["ClusterRole"];

    public override bool AllowCreateOnUpdate => true;

    public override string? CheckName(string name, bool prefix) => Names.PathSegment(name, prefix);

    protected override ClusterRoleBinding Default(ClusterRoleBinding obj)
    {
        IReadOnlyList<Subject>? subjects = obj.Subjects.Map(RoleRules.WithGroup);
        return ReferenceEquals(subjects, obj.Subjects) ? obj : obj with { Subjects = subjects };
    }

    protected override void Validate(RequestContext c, ClusterRoleBinding obj, FieldErrors errors)
    {
        RoleRules.Reference(obj.RoleRef, Kinds, errors);
        RoleRules.Subjects(obj.Subjects, isNamespaced: false, errors);
    }

    protected override void ValidateUpdate(RequestContext c, ClusterRoleBinding obj, ClusterRoleBinding old, FieldErrors errors)
    {
        Validate(c, obj, errors);
        RoleRules.ReferenceStays(obj.RoleRef, old.RoleRef, errors);
    }
}
