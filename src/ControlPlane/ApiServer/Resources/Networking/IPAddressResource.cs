using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.ControlPlane.ApiServer.Requests.Validation;
using MiniKube.Machinery.Api.Catalogue;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta.Validation;
using MiniKube.Machinery.Api.Types.Networking;

namespace MiniKube.ControlPlane.ApiServer.Resources.Networking;

public static class IPAddressResource
{
    public static ResourceDescriptor Descriptor { get; } = new()
    {
        Type = BuiltInResources.Of<IPAddress>(),
        Strategy = new IPAddressStrategy(),
        Printer = new IPAddressTable(),
    };
}

/// <summary>Addresses of Services. The name is the address, so that no two servers can allocate the same one.</summary>
public sealed class IPAddressStrategy : TypedStrategy<IPAddress>
{
    public override string? CheckName(string name, bool prefix) => AddressRules.CanonicalIp(name);

    protected override void Validate(RequestContext c, IPAddress obj, FieldErrors errors)
    {
        FieldPath at = Spec.Child("parentRef");
        if (obj.Spec?.ParentRef is not { } parent)
        {
            errors.Required(at);
            return;
        }
        errors.IfSet(at.Child("group"), parent.Group, NameRules.Dns1123Subdomain);
        errors.RequireText(at.Child("resource"), parent.Resource);
        errors.RequireText(at.Child("name"), parent.Name);
    }

    protected override void ValidateUpdate(RequestContext c, IPAddress obj, IPAddress old, FieldErrors errors)
    {
        Validate(c, obj, errors);
        errors.Unchanged(Spec.Child("parentRef"), obj.Spec?.ParentRef, old.Spec?.ParentRef);
    }
}
