using System.Globalization;
using MiniKube.ControlPlane.ApiServer.Authorization.Bootstrap;
using MiniKube.ControlPlane.ApiServer.Resources;
using MiniKube.ControlPlane.ApiServer.Resources.Core;
using MiniKube.ControlPlane.ApiServer.Resources.Networking;
using MiniKube.ControlPlane.ApiServer.Resources.Services;
using MiniKube.ControlPlane.ApiServer.Storage;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Api.Types.Networking;

namespace MiniKube.ControlPlane.ApiServer.Composition.Hooks;

/// <summary>Releases addresses and ports whose Service does not exist or does not use them. A server that stopped between claim and
/// write leaves these behind. Recent claims are kept, since their Service may be about to be written.</summary>
public sealed class ServiceRepair(IObjectReader reader, IObjectWriter writer, TimeProvider time) : IStartupTask
{
    private static readonly TimeSpan GracePeriod = TimeSpan.FromMinutes(1);

    public string Name => "start-service-ip-repair-controllers";

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        // Claims are read first, so that the Service of every claim that was complete by then is found.
        ObjectSnapshot ips = await reader.SnapshotAsync(IPAddressResource.Descriptor, cancellationToken);
        ObjectSnapshot ports = await reader.SnapshotAsync(NodePortClaim.Descriptor, cancellationToken);
        ObjectSnapshot services = await reader.SnapshotAsync(ServiceResource.Descriptor, cancellationToken);
        foreach (StoredObject claim in Leaked(ips, services, ServiceAllocation.Ips))
            await ReleaseAsync(IPAddressResource.Descriptor, claim, cancellationToken);
        foreach (StoredObject claim in Leaked(ports, services,
            spec => ServiceAllocation.Ports(spec).Select(p => p.ToString(CultureInfo.InvariantCulture))))
            await ReleaseAsync(NodePortClaim.Descriptor, claim, cancellationToken);
    }

    private List<StoredObject> Leaked(ObjectSnapshot claims, ObjectSnapshot services, Func<ServiceSpec?, IEnumerable<string>> uses)
    {
        DateTimeOffset latest = time.GetUtcNow() - GracePeriod;
        var leaked = new List<StoredObject>();
        foreach (StoredObject stored in claims.Items.Range())
        {
            IPAddress claim = stored.As<IPAddress>();
            if (claim.Spec?.ParentRef is not { Resource: "services" } parent || claim.Metadata?.CreationTimestamp?.Value > latest)
                continue;
            ServiceSpec? spec = services.Find(parent.Namespace ?? "", parent.Name ?? "")?.As<Service>().Spec;
            if (!uses(spec).Contains(stored.Name, StringComparer.Ordinal))
                leaked.Add(stored);
        }
        return leaked;
    }

    private async Task ReleaseAsync(ResourceDescriptor resource, StoredObject claim, CancellationToken cancellationToken)
    {
        try
        {
            var options = new DeleteOptions { Preconditions = new Preconditions { Uid = claim.As<IPAddress>().Uid } };
            await writer.DeleteAsync(null, resource, "", claim.Name, options, cancellationToken);
        }
        catch (StatusException e) when (e.IsNotFound || e.IsConflict)
        {
            // released by another server meanwhile
        }
    }
}
