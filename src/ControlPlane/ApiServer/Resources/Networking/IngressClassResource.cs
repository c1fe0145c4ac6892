using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.ControlPlane.ApiServer.Requests.Validation;
using MiniKube.Machinery.Api.Catalogue;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta.Validation;
using MiniKube.Machinery.Api.Types.Networking;

namespace MiniKube.ControlPlane.ApiServer.Resources.Networking;

public static class IngressClassResource
{
    public static ResourceDescriptor Descriptor { get; } = new()
    {
        Type = BuiltInResources.Of<IngressClass>(),
        Strategy = new IngressClassStrategy(),
        Printer = new IngressClassTable(),
    };
}

/// <summary>The controller of an ingress class is immutable.</summary>
public sealed class IngressClassStrategy : TypedStrategy<IngressClass>
{
    public override bool TracksGeneration => true;

    protected override void Validate(RequestContext c, IngressClass obj, FieldErrors errors)
    {
        errors.RequireText(Spec.Child("controller"), obj.Spec?.Controller);
        errors.IfSet(Spec.Child("controller"), obj.Spec?.Controller, NameRules.DomainPrefixedPath);
        FieldPath at = Spec.Child("parameters");
        errors.IfPresent(at.Child("apiGroup"), obj.Spec?.Parameters?.ApiGroup, NameRules.Dns1123Subdomain);
        if (obj.Spec?.Parameters is { Scope: "Namespace", Namespace: null or "" })
            errors.Required(at.Child("namespace"), "`parameters.scope` is set to 'Namespace'");
        if (obj.Spec?.Parameters is { Scope: "Cluster", Namespace.Length: > 0 })
            errors.Forbidden(at.Child("namespace"), "`parameters.scope` is set to 'Cluster'");
    }

    protected override void ValidateUpdate(RequestContext c, IngressClass obj, IngressClass old, FieldErrors errors)
    {
        errors.Same(Spec.Child("controller"), obj.Spec?.Controller, old.Spec?.Controller);
        Validate(c, obj, errors);
    }
}
