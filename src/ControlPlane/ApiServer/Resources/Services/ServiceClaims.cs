using System.Globalization;
using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.ControlPlane.ApiServer.Resources.Networking;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Networking;
using Address = System.Net.IPAddress;

namespace MiniKube.ControlPlane.ApiServer.Resources.Services;

/// <summary>Claims on addresses and node ports. A claim is an object whose name is the address or port, so that creating it is
/// mutually exclusive: of two servers that claim the same one, one is told that it already exists.</summary>
internal sealed class ServiceClaims(RequestContext context, string ns, string service)
{
    private const string ManagedBy = "ipaddress.kubernetes.io/managed-by";
    private const string Allocator = "ipallocator.k8s.io";
    private const string Family = "ipaddress.kubernetes.io/ip-family";
    private const int Guesses = 30;

    private readonly ServiceNetwork _network = ServiceNetwork.Of(context);

    /// <summary>The address of the API counts as taken even while <c>default/kubernetes</c> is missing.</summary>
    public async ValueTask<bool> TryClaimIpAsync(Address address, CancellationToken cancellationToken) =>
        ((ns, service) is ("default", "kubernetes") || !address.Equals(_network.ApiAddress))
            && await TryCreateAsync(IPAddressResource.Descriptor, IpFamily.Text(address), cancellationToken);

    public ValueTask<bool> TryClaimPortAsync(int port, CancellationToken cancellationToken) =>
        TryCreateAsync(NodePortClaim.Descriptor, PortName(port), cancellationToken);

    /// <returns>The claimed address, or null if the range is full.</returns>
    public async ValueTask<Address?> ClaimAnyIpAsync(IpFamily family, CancellationToken cancellationToken)
    {
        ObjectSnapshot taken = await context.Objects.SnapshotAsync(IPAddressResource.Descriptor, cancellationToken);
        foreach (AddressRange range in await RangesAsync(family, cancellationToken))
            foreach (long offset in Order(1, range.Size, range.Reserved))
            {
                Address address = range.Address(offset);
                if (taken.Find("", IpFamily.Text(address)) is null && await TryClaimIpAsync(address, cancellationToken))
                    return address;
            }
        return null;
    }

    /// <summary>The server's own range, followed by those of all ServiceCIDRs that are ready.</summary>
    public async ValueTask<IReadOnlyList<AddressRange>> RangesAsync(IpFamily family, CancellationToken cancellationToken)
    {
        ObjectSnapshot objects = await context.Objects.SnapshotAsync(ServiceCIDRResource.Descriptor, cancellationToken);
        IEnumerable<AddressRange?> added = objects.InNamespace("").Select(r => r.As<ServiceCIDR>()).Where(IsReady)
            .SelectMany(r => r.Spec?.Cidrs ?? [])
            .Select(cidr => System.Net.IPNetwork.TryParse(cidr, out var network) ? new AddressRange(network) : null);
        return [.. _network.ClusterIps.Union(added.OfType<AddressRange>()).Where(r => r.Family == family && r.Size > 0)];
    }

    private static bool IsReady(ServiceCIDR range) =>
        !range.IsBeingDeleted && range.Status?.Conditions?.Any(c => c is { Type: "Ready", Status: "True" }) == true;

    /// <returns>The claimed port, or null if the range is full.</returns>
    public async ValueTask<int?> ClaimAnyPortAsync(CancellationToken cancellationToken)
    {
        ObjectSnapshot taken = await context.Objects.SnapshotAsync(NodePortClaim.Descriptor, cancellationToken);
        foreach (long port in Order(_network.FirstNodePort, _network.Ports, _network.ReservedPorts))
            if (taken.Find("", PortName((int)port)) is null && await TryClaimPortAsync((int)port, cancellationToken))
                return (int)port;
        return null;
    }

    public ValueTask ReleaseIpAsync(string address, CancellationToken cancellationToken) =>
        ReleaseAsync(IPAddressResource.Descriptor, address, cancellationToken);

    public ValueTask ReleasePortAsync(int port, CancellationToken cancellationToken) =>
        ReleaseAsync(NodePortClaim.Descriptor, PortName(port), cancellationToken);

    /// <summary>Random values above the reserve first, then all values above it, then the reserve.</summary>
    private static IEnumerable<long> Order(long first, long count, long reserve)
    {
        for (int i = 0; i < Guesses && count > reserve; i++)
            yield return first + reserve + Random.Shared.NextInt64(count - reserve);
        for (long i = reserve; i < count; i++)
            yield return first + i;
        for (long i = 0; i < reserve; i++)
            yield return first + i;
    }

    public static string PortName(int port) => port.ToString(CultureInfo.InvariantCulture);

    /// <summary>Whether an API server made the claim. Users and other allocators can create IPAddresses too.</summary>
    public static bool IsManaged(StoredObject claim) => claim.Labels.GetValueOrDefault(ManagedBy) == Allocator;

    public static ApiObject NewClaim(ResourceDescriptor resource, string name, string ns, string service)
    {
        IpFamily family = name.Contains(':') ? IpFamily.V6 : IpFamily.V4;
        var claim = new IPAddress
        {
            ApiVersion = resource.GroupVersion,
            Kind = resource.Kind,
            Metadata = new ObjectMeta
            {
                Name = name,
                Labels = new Dictionary<string, string> { [Family] = family.Name, [ManagedBy] = Allocator },
            },
            Spec = new IPAddressSpec { ParentRef = new ParentReference { Resource = "services", Namespace = ns, Name = service } },
        };
        return ApiObject.Of(claim);
    }

    private async ValueTask<bool> TryCreateAsync(ResourceDescriptor resource, string name, CancellationToken cancellationToken)
    {
        if (context.DryRun)
            return await context.Objects.GetFreshAsync(resource, "", name, cancellationToken) is null;
        try
        {
            await context.Writer.CreateAsync(context, resource, NewClaim(resource, name, ns, service), cancellationToken);
            return true;
        }
        catch (StatusException e) when (e.IsAlreadyExists)
        {
            return false;
        }
    }

    /// <summary>Releases a claim if it belongs to this Service.</summary>
    private async ValueTask ReleaseAsync(ResourceDescriptor resource, string name, CancellationToken cancellationToken)
    {
        if (context.DryRun || await context.Objects.GetFreshAsync(resource, "", name, cancellationToken) is not { } found)
            return;
        IPAddress claim = found.As<IPAddress>();
        if (claim.Spec?.ParentRef is not { } parent || parent.Namespace != ns || parent.Name != service)
            return;
        var options = new DeleteOptions { Preconditions = new Preconditions { Uid = claim.Uid } };
        try
        {
            await context.Writer.DeleteAsync(context, resource, "", name, options, cancellationToken);
        }
        catch (StatusException e) when (e.IsNotFound || e.IsConflict)
        {
            // It was already released.
        }
    }
}
