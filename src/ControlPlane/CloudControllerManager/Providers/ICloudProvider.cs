using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Controllers;

namespace MiniKube.ControlPlane.CloudControllerManager.Providers;

/// <summary>What the controllers need of a cloud. A part that the cloud does not have is null. Every method may be called again for what it
/// has already done, and throws <see cref="CloudException"/> if the cloud refuses.</summary>
public interface ICloudProvider
{
    IInstances? Instances { get; }

    IRoutes? Routes { get; }

    /// <summary>Whether Services get the addresses of the nodes, if the cloud has no load balancers.</summary>
    bool HasLoadBalancersOnNodes => false;

    /// <summary>Called each time this process becomes the leader.</summary>
    /// <param name="context">For a provider that keeps its state in the cluster: the caches are complete before the first request.</param>
    ILoadBalancers? LoadBalancers(ControllerContext context);
}

/// <summary>Load balancers in front of the nodes, one for each Service that wants one.</summary>
public interface ILoadBalancers
{
    /// <summary>Creates or changes a load balancer.</summary>
    /// <returns>Where clients reach it.</returns>
    Task<IReadOnlyList<LoadBalancerIngress>> EnsureAsync(LoadBalancer wanted, CancellationToken cancellationToken);

    /// <summary>Deletes a load balancer. One that does not exist is not an error.</summary>
    Task DeleteAsync(LoadBalancer balancer, CancellationToken cancellationToken);
}

/// <summary>The machines that nodes run on.</summary>
public interface IInstances
{
    Task<CloudInstance> GetAsync(CloudNode node, CancellationToken cancellationToken);
}

/// <summary>Routes of the cloud's network to the pods of each node.</summary>
public interface IRoutes
{
    Task<IReadOnlyList<CloudRoute>> ListAsync(CancellationToken cancellationToken);

    Task CreateAsync(CloudRoute route, CloudNode node, CancellationToken cancellationToken);

    Task DeleteAsync(CloudRoute route, CancellationToken cancellationToken);
}

/// <summary>The cloud refused a request. The message is shown to users in events.</summary>
public sealed class CloudException(string message, Exception? reason = null) : Exception(message, reason);
