using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Client.Informers;

namespace MiniKube.ControlPlane.CloudControllerManager.Providers.Local;

/// <summary>Gives each load balancer an address of the pool. Which are taken is read from the Services.</summary>
internal sealed class LocalLoadBalancers(AddressPool pool, ILister<Service> services) : ILoadBalancers
{
    private readonly Lock _gate = new();
    private bool _restored;

    public Task<IReadOnlyList<LoadBalancerIngress>> EnsureAsync(LoadBalancer wanted, CancellationToken cancellationToken)
    {
        lock (_gate)
        {
            Restore();
            var all = services.List().ToDictionary(s => s.Uid);
            pool.ReleaseAllExcept(all.Keys); // a Service can disappear without its finalizer
            var own = all.GetValueOrDefault(wanted.Id);
            var mayShareWith = SharingOf(own, all);
            var shown = all.Values.Where(s => s.Uid != wanted.Id && !mayShareWith(s.Uid))
                .SelectMany(s => s.Status?.LoadBalancer?.Ingress ?? []).Select(i => i.Ip ?? "").ToHashSet(StringComparer.Ordinal);
            var requested = own is null ? wanted.RequestedAddress : MetalLbAnnotations.RequestedAddressOf(own);
            var address = pool.Take(wanted.Id, requested, shown, mayShareWith);
            return Task.FromResult<IReadOnlyList<LoadBalancerIngress>>([new LoadBalancerIngress { Ip = address, IpMode = "VIP" }]);
        }
    }

    public Task DeleteAsync(LoadBalancer balancer, CancellationToken cancellationToken)
    {
        lock (_gate)
        {
            Restore();
            pool.Release(balancer.Id);
        }

        return Task.CompletedTask;
    }

    /// <param name="all">By uid, which the result takes too.</param>
    private static Predicate<string> SharingOf(Service? service, Dictionary<string, Service> all) =>
        uid => service is not null && all.TryGetValue(uid, out var other) && MetalLbAnnotations.MayShare(service, other);

    /// <summary>Before the first change, so that no two Services get the same address.</summary>
    private void Restore()
    {
        if (_restored) return;
        var all = services.List().ToDictionary(s => s.Uid);
        foreach (var service in all.Values)
        {
            foreach (var ingress in service.Status?.LoadBalancer?.Ingress ?? [])
                pool.Restore(service.Uid, ingress.Ip ?? "", SharingOf(service, all));
        }

        _restored = true;
    }
}
