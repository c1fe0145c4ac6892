using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Controllers;

namespace MiniKube.ControlPlane.CloudControllerManager.Providers.Local;

/// <summary>A cloud that consists of a file: the machines it lists, and a pool of addresses for load balancers. The proxies of the nodes
/// answer for these addresses and carry the traffic, so it does not depend on this process.</summary>
public sealed class LocalCloud(string configFile) : ICloudProvider, IInstances
{
    private const string Scheme = "local://";

    public IInstances? Instances => LocalCloudConfig.Read(configFile).Instances is null ? null : this;

    public IRoutes? Routes => null;

    public bool HasLoadBalancersOnNodes => LocalCloudConfig.Read(configFile).LoadBalancersOnNodes;

    public ILoadBalancers? LoadBalancers(ControllerContext context) =>
        LocalCloudConfig.Read(configFile).Networks is { Count: > 0 } networks
            ? new LocalLoadBalancers(new AddressPool(networks), context.Watch<Service>().Lister)
            : null;

    /// <summary>The file is read each time, so a machine that is removed from it is gone. Nodes that never had one are left alone. So are
    /// all nodes if the file has no list: it is empty for a moment whenever it is written.</summary>
    public Task<CloudInstance> GetAsync(CloudNode node, CancellationToken cancellationToken)
    {
        if (LocalCloudConfig.Read(configFile).Instances is not { } instances)
            return Task.FromResult(new CloudInstance(InstanceState.Foreign));
        var instance = instances.FirstOrDefault(i => i.Name == node.Name);
        var isOurs = node.ProviderId.StartsWith(Scheme, StringComparison.Ordinal);
        if (instance is null || !(isOurs || node.ProviderId.Length == 0))
            return Task.FromResult(new CloudInstance(isOurs ? InstanceState.Deleted : InstanceState.Foreign));
        return Task.FromResult(new CloudInstance(instance.ShutDown ? InstanceState.ShutDown : InstanceState.Running)
        {
            ProviderId = Scheme + instance.Name,
            InstanceType = instance.Type ?? "",
            Zone = instance.Zone ?? "",
            Region = instance.Region ?? "",
        });
    }
}
