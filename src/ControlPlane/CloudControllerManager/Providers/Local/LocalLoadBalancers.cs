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
            var all = services.List();
            pool.ReleaseAllExcept(all.Select(s => s.Uid)); // a Service can disappear without its finalizer
            var shown = all.Where(s => s.Uid != wanted.Id).SelectMany(s => s.Status?.LoadBalancer?.Ingress ?? []);
            var address = pool.Take(wanted.Id, wanted.RequestedAddress, shown.Select(i => i.Ip ?? "").ToHashSet(StringComparer.Ordinal));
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

    /// <summary>Before the first change, so that no two Services get the same address.</summary>
    private void Restore()
    {
        if (_restored) return;
        foreach (var service in services.List())
            foreach (var ingress in service.Status?.LoadBalancer?.Ingress ?? []) pool.Restore(service.Uid, ingress.Ip ?? "");
        _restored = true;
    }
}
