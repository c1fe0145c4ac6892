using Grpc.Core;
using Grpc.Net.Client;
using Microsoft.Extensions.Logging;
using MiniKube.Cloud.V1;
using MiniKube.ControlPlane.CloudControllerManager.Logging;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Controllers;
using MiniKube.Machinery.Grpc.Client;

namespace MiniKube.ControlPlane.CloudControllerManager.Providers.External;

/// <summary>A cloud provider that is a process of its own. It serves <c>protos/cloud/provider.proto</c>.</summary>
public sealed class ExternalCloud : ICloudProvider, ILoadBalancers, IInstances, IRoutes, IDisposable
{
    /// <summary>Some clouds take minutes to create a load balancer.</summary>
    private static readonly TimeSpan CallTimeout = TimeSpan.FromMinutes(5);
    private static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(2);

    private readonly GrpcChannel _channel;
    private readonly CloudProvider.CloudProviderClient _cloud;
    private readonly string _cluster;
    private readonly TimeProvider _time;
    private MiniKube.Cloud.V1.Capabilities _has = new();

    private ExternalCloud(ExternalCloudConfig config, string cluster, TimeProvider time)
    {
        (_cluster, _time) = (cluster, time);
        _channel = GrpcChannels.Open(config.Address, config.Channel(time));
        _cloud = new CloudProvider.CloudProviderClient(_channel);
    }

    public IInstances? Instances => _has.Instances ? this : null;

    public IRoutes? Routes => _has.Routes ? this : null;

    /// <summary>Waits until the provider says what it has.</summary>
    /// <param name="cluster">The name that tells the load balancers and routes of this cluster from those of others.</param>
    public static async Task<ExternalCloud> ConnectAsync(ExternalCloudConfig config, string cluster, TimeProvider time, ILogger log,
        CancellationToken cancellationToken)
    {
        var cloud = new ExternalCloud(config, cluster, time);
        try
        {
            while (true)
            {
                try
                {
                    cloud._has = await cloud.CallAsync(o => cloud._cloud.GetCapabilitiesAsync(new GetCapabilitiesRequest(), o),
                        cancellationToken);
                    return cloud;
                }
                catch (CloudException e)
                {
                    log.ProviderUnavailable(config.Address, e.Message);
                    await Task.Delay(RetryDelay, time, cancellationToken);
                }
            }
        }
        catch
        {
            cloud.Dispose();
            throw;
        }
    }

    public ILoadBalancers? LoadBalancers(ControllerContext context) => _has.LoadBalancers ? this : null;

    public async Task<IReadOnlyList<LoadBalancerIngress>> EnsureAsync(LoadBalancer wanted, CancellationToken cancellationToken)
    {
        var status = await CallAsync(o => _cloud.EnsureLoadBalancerAsync(CloudMessages.Of(wanted, _cluster), o), cancellationToken);
        return [.. status.Ingress.Select(CloudMessages.Read)];
    }

    public Task DeleteAsync(LoadBalancer balancer, CancellationToken cancellationToken) =>
        CallAsync(o => _cloud.DeleteLoadBalancerAsync(CloudMessages.Of(balancer, _cluster), o), cancellationToken);

    public async Task<CloudInstance> GetAsync(CloudNode node, CancellationToken cancellationToken) =>
        CloudMessages.Read(await CallAsync(o => _cloud.GetInstanceAsync(CloudMessages.Of(node), o), cancellationToken));

    public async Task<IReadOnlyList<CloudRoute>> ListAsync(CancellationToken cancellationToken)
    {
        var answer = await CallAsync(o => _cloud.ListRoutesAsync(new ListRoutesRequest { ClusterName = _cluster }, o), cancellationToken);
        return [.. answer.Routes.Select(r => new CloudRoute(r.Node, r.Cidr))];
    }

    public Task CreateAsync(CloudRoute route, CloudNode node, CancellationToken cancellationToken)
    {
        var request = new CreateRouteRequest { ClusterName = _cluster, Route = CloudMessages.Of(route), Node = CloudMessages.Of(node) };
        return CallAsync(o => _cloud.CreateRouteAsync(request, o), cancellationToken);
    }

    public Task DeleteAsync(CloudRoute route, CancellationToken cancellationToken) => CallAsync(
        o => _cloud.DeleteRouteAsync(new DeleteRouteRequest { ClusterName = _cluster, Route = CloudMessages.Of(route) }, o),
        cancellationToken);

    public void Dispose() => _channel.Dispose();

    private async Task<T> CallAsync<T>(Func<CallOptions, AsyncUnaryCall<T>> start, CancellationToken cancellationToken)
    {
        var deadline = (_time.GetUtcNow() + CallTimeout).UtcDateTime;
        using var call = start(new CallOptions(deadline: deadline, cancellationToken: cancellationToken));
        try
        {
            return await call.ResponseAsync;
        }
        catch (RpcException e)
        {
            cancellationToken.ThrowIfCancellationRequested();
            throw new CloudException($"rpc error: code = {e.StatusCode} desc = {e.Status.Detail}", e);
        }
    }
}
