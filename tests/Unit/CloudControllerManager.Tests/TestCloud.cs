using System.Collections.Concurrent;
using MiniKube.ControlPlane.CloudControllerManager.Providers;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Controllers;

namespace MiniKube.CloudControllerManager.Tests;

/// <summary>A cloud whose state the tests read and change.</summary>
internal sealed class TestCloud : ICloudProvider, ILoadBalancers, IInstances, IRoutes
{
    public ConcurrentDictionary<string, LoadBalancer> Balancers { get; } = new(StringComparer.Ordinal);

    /// <summary>By the name of the node. A node without one does not run in this cloud.</summary>
    public ConcurrentDictionary<string, CloudInstance> Machines { get; } = new(StringComparer.Ordinal);

    public ConcurrentDictionary<CloudRoute, CloudNode> Routes { get; } = new();

    /// <summary>The node whose routes cannot be deleted, or null.</summary>
    public string? Locked { get; init; }

    /// <summary>Why load balancers are refused, or null.</summary>
    public string? Refusal { get; set; }

    /// <summary>Awaited before the route of a node is created.</summary>
    public Func<string, Task> CreatingRoute { get; set; } = _ => Task.CompletedTask;

    /// <summary>Awaited before a load balancer is created or changed.</summary>
    public Func<Task> Ensuring { get; init; } = () => Task.CompletedTask;

    IInstances ICloudProvider.Instances => this;

    IRoutes ICloudProvider.Routes => this;

    public ILoadBalancers LoadBalancers(ControllerContext context) => this;

    public async Task<IReadOnlyList<LoadBalancerIngress>> EnsureAsync(LoadBalancer wanted, CancellationToken cancellationToken)
    {
        await Ensuring();
        if (Refusal is not null) throw new CloudException(Refusal);
        Balancers[wanted.Service] = wanted;
        return [new LoadBalancerIngress { Hostname = wanted.Service + ".example" }];
    }

    public Task DeleteAsync(LoadBalancer balancer, CancellationToken cancellationToken)
    {
        Balancers.TryRemove(balancer.Service, out _);
        return Task.CompletedTask;
    }

    public Task<CloudInstance> GetAsync(CloudNode node, CancellationToken cancellationToken) =>
        Task.FromResult(Machines.GetValueOrDefault(node.Name) ?? new CloudInstance(InstanceState.Foreign));

    public Task<IReadOnlyList<CloudRoute>> ListAsync(CancellationToken cancellationToken) =>
        Task.FromResult<IReadOnlyList<CloudRoute>>([.. Routes.Keys]);

    public async Task CreateAsync(CloudRoute route, CloudNode node, CancellationToken cancellationToken)
    {
        await CreatingRoute(node.Name);
        Routes[route] = node;
    }

    public Task DeleteAsync(CloudRoute route, CancellationToken cancellationToken)
    {
        if (route.Node == Locked) throw new CloudException("in use");
        Routes.TryRemove(route, out _);
        return Task.CompletedTask;
    }
}
