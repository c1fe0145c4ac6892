using Microsoft.Extensions.Logging;
using MiniKube.ControlPlane.ApiServer.Authorization.Bootstrap;
using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.ControlPlane.ApiServer.Resources.Core;
using MiniKube.ControlPlane.ApiServer.Resources.Networking;
using MiniKube.ControlPlane.ApiServer.Resources.Services;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Api.Types.Networking;

namespace MiniKube.ControlPlane.ApiServer.Composition.Hooks;

/// <summary>Makes the claims on addresses and node ports match the Services: releases those that their Service does not use, and creates
/// the missing ones. Recent claims are kept, since their Service may be about to be written. Several servers can do this at once: a claim
/// is deleted by its UID, and only one creation succeeds.</summary>
public sealed class ServiceRepair(IObjectReader reader, IObjectWriter writer, TimeProvider time, ILogger log) : IStartupTask
{
    private static readonly TimeSpan GracePeriod = TimeSpan.FromMinutes(1);

    /// <summary>The revisions at which claims and Services were last found to be consistent.</summary>
    private (long Ips, long Ports, long Services)? _matched;

    public string Name => "start-service-ip-repair-controllers";

    public TimeSpan? Interval => TimeSpan.FromMinutes(1);

    /// <summary>Repairs once. A failure is only logged, so that one bad object cannot keep the server from becoming ready.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        try
        {
            await RepairAsync(cancellationToken);
        }
        catch (Exception e) when (e is not OperationCanceledException || !cancellationToken.IsCancellationRequested)
        {
            ApiLog.HookFailed(log, Name, e.Message);
        }
    }

    private async Task RepairAsync(CancellationToken cancellationToken)
    {
        // The Services are read last, so that they include every write that used an older claim, or released one.
        DateTimeOffset latest = time.GetUtcNow() - GracePeriod;
        ObjectSnapshot ips = await reader.FreshSnapshotAsync(IPAddressResource.Descriptor, cancellationToken);
        ObjectSnapshot ports = await reader.FreshSnapshotAsync(NodePortClaim.Descriptor, cancellationToken);
        ObjectSnapshot services = await reader.FreshSnapshotAsync(ServiceResource.Descriptor, cancellationToken);
        var state = (ips.LastChange, ports.LastChange, services.LastChange);
        if (_matched == state)
            return;
        List<Use> uses = [.. services.Items.Range().SelectMany(Uses)];
        List<Repair> repairs = [.. Plan(IPAddressResource.Descriptor, ips, uses), .. Plan(NodePortClaim.Descriptor, ports, uses)];
        if (repairs.Count == 0)
            _matched = state;
        foreach (Repair repair in repairs.Where(r => !(r.Unused?.CreationTimestamp?.Value > latest)))
            await ApplyAsync(repair, cancellationToken);
    }

    // Objects are decoded through ToObject, because the cache would keep their typed records.
    private static IEnumerable<Use> Uses(StoredObject service)
    {
        ServiceSpec? spec = service.ToObject().As<Service>().Spec;
        return ServiceAllocation.Ips(spec).Select(ip => new Use(IPAddressResource.Descriptor, ip, service)).Concat(
            ServiceAllocation.Ports(spec).Select(port => new Use(NodePortClaim.Descriptor, ServiceClaims.PortName(port), service)));
    }

    private IEnumerable<Repair> Plan(ResourceDescriptor resource, ObjectSnapshot claims, List<Use> uses)
    {
        var users = uses.Where(u => ReferenceEquals(u.Resource, resource)).ToLookup(u => u.Name, u => u.Service, StringComparer.Ordinal);
        foreach (StoredObject stored in claims.Items.Range().Where(ServiceClaims.IsManaged))
        {
            IPAddress claim = stored.ToObject().As<IPAddress>();
            if (claim.Spec?.ParentRef is { Resource: "services" } parent
                && !users[stored.Name].Any(s => s.Namespace == parent.Namespace && s.Name == parent.Name))
                yield return new Repair(resource, stored.Name, claim.Metadata, users[stored.Name].FirstOrDefault());
        }
        foreach (IGrouping<string, StoredObject> sharing in users)
        {
            if (sharing.Skip(1).FirstOrDefault() is { } second)
                ApiLog.ClaimShared(log, sharing.Key, sharing.First().Key, second.Key);
            if (claims.Find("", sharing.Key) is null)
                yield return new Repair(resource, sharing.Key, null, sharing.First());
        }
    }

    private async Task ApplyAsync(Repair repair, CancellationToken cancellationToken)
    {
        try
        {
            if (repair.Unused is { } unused)
            {
                var options = new DeleteOptions { Preconditions = new Preconditions { Uid = unused.Uid } };
                await writer.DeleteAsync(null, repair.Resource, "", repair.Name, options, cancellationToken);
            }
            if (repair.Service is { } service && await StillUsesAsync(service, repair.Name, cancellationToken))
            {
                await writer.CreateAsync(null, repair.Resource,
                    ServiceClaims.NewClaim(repair.Resource, repair.Name, service.Namespace, service.Name), cancellationToken);
                ApiLog.ClaimRestored(log, repair.Name, service.Key);
            }
        }
        catch (StatusException e) when (e.IsNotFound || e.IsConflict || e.IsAlreadyExists)
        {
            // Another server or a request was faster.
        }
        catch (StatusException e)
        {
            ApiLog.HookFailed(log, Name, e.Message);
        }
    }

    /// <summary>A claim for a Service that has just been deleted would block its address or port until a later repair.</summary>
    private async Task<bool> StillUsesAsync(StoredObject service, string name, CancellationToken cancellationToken) =>
        await reader.FindAsync(ServiceResource.Descriptor, service.Namespace, service.Name, cancellationToken) is { } now
            && Uses(now).Any(u => u.Name == name);

    /// <summary>A Service needs the claim with this name.</summary>
    private readonly record struct Use(ResourceDescriptor Resource, string Name, StoredObject Service);

    /// <param name="Unused">The claim to release, if any.</param>
    /// <param name="Service">The Service to create the claim for, if any.</param>
    private sealed record Repair(ResourceDescriptor Resource, string Name, ObjectMeta? Unused, StoredObject? Service);
}
