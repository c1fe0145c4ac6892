using System.Net;
using MiniKube.ControlPlane.ControllerManager.Controllers.VolumeProtection;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Networking;
using MiniKube.Machinery.Client.Informers;
using MiniKube.Machinery.Controllers;
using ClaimedAddress = MiniKube.Machinery.Api.Types.Networking.IPAddress;
using IPAddress = System.Net.IPAddress;

namespace MiniKube.ControlPlane.ControllerManager.Controllers.ServiceCidrs;

/// <summary>Makes ranges of Service addresses ready, and keeps a deleted one until no Service has an address that is in no
/// other range.</summary>
public sealed class ServiceCidrController : KeyedController
{
    private const string Finalizer = "networking.k8s.io/service-cidr-finalizer";
    private readonly ILister<ServiceCIDR> _ranges;
    private readonly ILister<ClaimedAddress> _addresses;

    public ServiceCidrController(ControllerContext context)
        : base(context, "service-cidrs-controller", workers: 1)
    {
        var (ranges, addresses) = (Watch<ServiceCIDR>(), Watch<ClaimedAddress>());
        (_ranges, _addresses) = (ranges.Lister, addresses.Lister);
        EnqueueOnChange(ranges);
        ranges.AddHandler(_ => EnqueueDeleted(), null, _ => EnqueueDeleted());
        addresses.AddHandler(deleted: _ => EnqueueDeleted());
    }

    /// <summary>The condition of a range.</summary>
    /// <param name="blocked">Whether it is being deleted and still in use.</param>
    public static Condition Ready(bool blocked, DateTimeOffset now) => new()
    {
        Type = "Ready",
        Status = blocked ? "False" : "True",
        Reason = blocked ? "Terminating" : "",
        Message = blocked
            ? "There are still IPAddresses referencing the ServiceCIDR, please remove them or create a new ServiceCIDR"
            : "Kubernetes Service CIDR is ready",
        LastTransitionTime = new Time(now),
    };

    /// <summary>Whether an address is in this range and in none of the others.</summary>
    public static bool IsInUse(ServiceCIDR range, IEnumerable<ServiceCIDR> all, IEnumerable<string> addresses)
    {
        var own = Networks(range);
        IPNetwork[] others = [.. all.Where(r => r.Name != range.Name && !r.IsBeingDeleted).SelectMany(Networks)];
        return addresses.Select(a => IPAddress.TryParse(a, out var ip) ? ip : null)
            .Any(ip => ip is not null && own.Any(n => n.Contains(ip)) && !others.Any(n => n.Contains(ip)));
    }

    protected override async Task ReconcileAsync(string key, CancellationToken cancellationToken)
    {
        if (_ranges.Get(key) is not { } range) return;
        var inUse = range.IsBeingDeleted && await IsInUseAsync(range, cancellationToken);
        if (FinalizerPlan.For(range, Finalizer, inUse) is { } metadata)
        {
            // The change brings the range here again.
            await Client.Resource<ServiceCIDR>().UpdateAsync(range with { Metadata = metadata }, cancellationToken);
            return;
        }
        var (known, ready) = (range.Status?.Conditions?.FirstOrDefault(c => c.Type == "Ready"), Ready(inUse, Now));
        if (known?.Status == ready.Status || (range.IsBeingDeleted && !inUse)) return;
        try
        {
            await Client.Resource<ServiceCIDR>().UpdateStatusAsync(range with { Status = new ServiceCIDRStatus { Conditions = [ready] } },
                cancellationToken);
        }
        catch (StatusException e) when (!inUse && !e.IsConflict)
        {
            Events.Event(range, "Warning", "KubernetesServiceCIDRError", "The ServiceCIDR Status can not be set to Ready=True");
            throw;
        }
    }

    /// <summary>Asks the API server before the range is given up, because the cache may not have a new address yet.</summary>
    private async Task<bool> IsInUseAsync(ServiceCIDR range, CancellationToken cancellationToken)
    {
        return IsUsedBy(_addresses.List())
            || IsUsedBy((await Client.Resource<ClaimedAddress>().ListAsync(null, null, cancellationToken)).Items);

        bool IsUsedBy(IEnumerable<ClaimedAddress> addresses) => IsInUse(range, _ranges.List(), addresses.Select(a => a.Name));
    }

    private void EnqueueDeleted()
    {
        foreach (var range in _ranges.List().Where(r => r.IsBeingDeleted)) Queue.Add(range.Key);
    }

    private static IEnumerable<IPNetwork> Networks(ServiceCIDR range) =>
        (range.Spec?.Cidrs ?? []).Where(c => IPNetwork.TryParse(c, out _)).Select(IPNetwork.Parse);
}
