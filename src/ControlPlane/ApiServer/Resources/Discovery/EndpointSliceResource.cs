using System.Text.Json.Nodes;
using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.ControlPlane.ApiServer.Requests.Validation;
using MiniKube.Machinery.Api.Catalogue;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta.Validation;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Discovery;

namespace MiniKube.ControlPlane.ApiServer.Resources.Discovery;

public static class EndpointSliceResource
{
    public static ResourceDescriptor Descriptor { get; } = new()
    {
        Type = BuiltInResources.Of<EndpointSlice>(),
        Strategy = new EndpointSliceStrategy(),
        Printer = new EndpointSliceTable(),
    };
}

/// <summary>An endpoint slice has at most 1000 endpoints with addresses of one type.</summary>
public sealed class EndpointSliceStrategy : TypedStrategy<EndpointSlice>
{
    private const int MaxEndpoints = 1000;
    private const int MaxAddresses = 100;
    private const int MaxPorts = 20_000;

    public override bool TracksGeneration => true;

    public override IEnumerable<string> WarnOfAdditions(ApiObject obj, ApiObject? old) =>
        old is null && obj.As<EndpointSlice>().AddressType == "FQDN" ? ["spec.addressType: FQDN endpoints are deprecated"] : [];

    /// <summary>Labels say which Service the slice belongs to, so a change of them is a new generation too.</summary>
    public override void PrepareForUpdate(RequestContext c, ApiObject obj, ApiObject old)
    {
        base.PrepareForUpdate(c, obj, old);
        if (!JsonNode.DeepEquals(obj.Document["metadata"]?["labels"], old.Document["metadata"]?["labels"]))
            obj.Metadata.Generation = (old.Metadata.Generation ?? 0) + 1;
    }

    protected override void Validate(RequestContext c, EndpointSlice obj, FieldErrors errors)
    {
        var endpoints = FieldPath.Of("endpoints");
        IReadOnlyList<Endpoint> all = obj.Endpoints ?? [];
        if (all.Count > MaxEndpoints)
            errors.Add(FieldError.TooMany(endpoints, all.Count, MaxEndpoints));
        for (int i = 0; i < all.Count; i++)
            Endpoint(all[i], obj.AddressType, endpoints.Index(i), errors);
        Ports(obj.Ports ?? [], FieldPath.Of("ports"), errors);
    }

    protected override void ValidateUpdate(RequestContext c, EndpointSlice obj, EndpointSlice old, FieldErrors errors)
    {
        Validate(c, obj, errors);
        if (obj.AddressType != old.AddressType)
            errors.Invalid(FieldPath.Of("addressType"), null, FieldErrors.Immutable);
    }

    private static void Endpoint(Endpoint endpoint, string addressType, FieldPath path, FieldErrors errors)
    {
        FieldPath addresses = path.Child("addresses");
        if (endpoint.Addresses.Count == 0)
            errors.Required(addresses);
        if (endpoint.Addresses.Count > MaxAddresses)
            errors.Add(FieldError.TooMany(addresses, endpoint.Addresses.Count, MaxAddresses));
        Func<string, string?> format = text => CheckFormat(text, addressType);
        for (int i = 0; i < endpoint.Addresses.Count; i++)
        {
            string address = endpoint.Addresses[i];
            if (addressType == "FQDN")
                errors.Rule(addresses.Index(i), address, NameRules.Dns1123Subdomain(address));
            else
                AddressRules.Endpoint(address, format, addresses.Index(i), errors);
        }
        errors.IfPresent(path.Child("nodeName"), endpoint.NodeName, NameRules.Dns1123Subdomain);
        errors.IfPresent(path.Child("hostname"), endpoint.Hostname, NameRules.Dns1123Label);
        if (endpoint.Hints?.ForZones is { } zones)
            Zones(zones, path.Child("hints").Child("forZones"), errors);
    }

    private static string? CheckFormat(string address, string addressType) =>
        (addressType == IpFamily.V6.Name ? AddressRules.CanonicalIp(address) : AddressRules.Ip(address))
        ?? (IpFamily.Named(addressType) is { } family && IpFamily.Of(address) != family ? $"must be an {family} address" : null);

    private static void Zones(IReadOnlyList<ForZone> zones, FieldPath path, FieldErrors errors)
    {
        var names = new HashSet<string>(StringComparer.Ordinal);
        errors.Each(path, zones, (at, zone) =>
        {
            if (!names.Add(zone.Name))
                errors.Duplicate(at.Child("name"), zone.Name);
            errors.IfSet(at.Child("name"), zone.Name, NameRules.LabelValue);
        });
    }

    private static void Ports(IReadOnlyList<EndpointPort> ports, FieldPath path, FieldErrors errors)
    {
        if (ports.Count > MaxPorts)
            errors.Add(FieldError.TooMany(path, ports.Count, MaxPorts));
        var names = new HashSet<string>(StringComparer.Ordinal);
        for (int i = 0; i < ports.Count; i++)
        {
            string name = ports[i].Name ?? "";
            if (name.Length > 0)
                errors.Rule(path.Index(i).Child("name"), name, NameRules.Dns1123Label(name));
            errors.IfPresent(path.Index(i).Child("appProtocol"), ports[i].AppProtocol, NameRules.QualifiedName);
            if (!names.Add(name))
                errors.Duplicate(path.Index(i).Child("name"), name);
        }
    }
}
