using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.ControlPlane.ApiServer.Requests.Validation;
using MiniKube.Machinery.Api.Catalogue;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta.Validation;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.ControlPlane.ApiServer.Resources.Core;

public static class EndpointsResource
{
    public static ResourceDescriptor Descriptor { get; } = new()
    {
        Type = BuiltInResources.Of<Endpoints>(),
        Strategy = new EndpointsStrategy(),
        Printer = new EndpointsTable(),
        StoragePrefix = "services/endpoints",
        Warning = "v1 Endpoints is deprecated in v1.33+; use discovery.k8s.io/v1 EndpointSlice",
    };
}

public sealed class EndpointsStrategy : TypedStrategy<Endpoints>
{
    public override bool AllowCreateOnUpdate => true;

    public override IEnumerable<string> Warn(RequestContext c, ApiObject obj) => (obj.As<Endpoints>().Subsets ?? []).SelectMany((s, i) =>
        AddressWarnings.OfIps(s.Addresses?.Select(a => a.Ip), j => $"subsets[{i}].addresses[{j}].ip")
            .Concat(AddressWarnings.OfIps(s.NotReadyAddresses?.Select(a => a.Ip), j => $"subsets[{i}].notReadyAddresses[{j}].ip")));

    protected override void Validate(RequestContext c, Endpoints obj, FieldErrors errors)
    {
        for (int i = 0; i < (obj.Subsets?.Count ?? 0); i++)
            Subset(obj.Subsets![i], FieldPath.Of("subsets").Index(i), errors);
    }

    private static void Subset(EndpointSubset subset, FieldPath path, FieldErrors errors)
    {
        if (subset.Addresses is null or { Count: 0 } && subset.NotReadyAddresses is null or { Count: 0 })
            errors.Required(path, "must specify `addresses` or `notReadyAddresses`");
        errors.Each(path.Child("addresses"), subset.Addresses, (at, address) => Address(address, at, errors));
        errors.Each(path.Child("notReadyAddresses"), subset.NotReadyAddresses, (at, address) => Address(address, at, errors));
        IReadOnlyList<EndpointPort> ports = subset.Ports ?? [];
        for (int i = 0; i < ports.Count; i++)
        {
            FieldPath at = path.Child("ports").Index(i);
            errors.Port(at.Child("port"), ports[i].Port);
            errors.IfPresent(at.Child("appProtocol"), ports[i].AppProtocol, NameRules.QualifiedName);
            if (!string.IsNullOrEmpty(ports[i].Name))
                errors.Rule(at.Child("name"), ports[i].Name, NameRules.Dns1123Label(ports[i].Name!));
            else if (ports.Count > 1)
                errors.Required(at.Child("name"));
        }
    }

    private static void Address(EndpointAddress address, FieldPath path, FieldErrors errors)
    {
        AddressRules.Endpoint(address.Ip, AddressRules.Ip, path.Child("ip"), errors);
        // Kubernetes reports it twice.
        if (NameRules.IpAddress(address.Ip) is not null && NameRules.IpAddress(AddressRules.WithoutLeadingZeros(address.Ip)) is not null)
            errors.Invalid(path.Child("ip"), address.Ip, "must be a valid IP address");
        errors.IfSet(path.Child("hostname"), address.Hostname, NameRules.Dns1123Label);
        errors.IfSet(path.Child("nodeName"), address.NodeName, NameRules.Dns1123Subdomain);
    }
}
