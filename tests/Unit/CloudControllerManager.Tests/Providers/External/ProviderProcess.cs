using Grpc.Core;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using MiniKube.Cloud.V1;

namespace MiniKube.CloudControllerManager.Tests.Providers.External;

/// <summary>A small provider that serves the protocol on a unix socket. It has load balancers and machines, and no routes.</summary>
internal sealed class ProviderProcess(string socket) : CloudProvider.CloudProviderBase, IAsyncDisposable
{
    private WebApplication? _app;

    /// <summary>The last request for each Service.</summary>
    public Dictionary<string, LoadBalancerRequest> Balancers { get; } = [];

    public async Task StartAsync()
    {
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.ConfigureKestrel(k => k.ListenUnixSocket(socket, o => o.Protocols = HttpProtocols.Http2));
        builder.Services.AddGrpc();
        builder.Services.AddSingleton(this);
        _app = builder.Build();
        _app.MapGrpcService<ProviderProcess>();
        await _app.StartAsync();
    }

    public override Task<Capabilities> GetCapabilities(GetCapabilitiesRequest request, ServerCallContext context) =>
        Task.FromResult(new Capabilities { LoadBalancers = true, Instances = true });

    public override Task<LoadBalancerStatus> EnsureLoadBalancer(LoadBalancerRequest request, ServerCallContext context)
    {
        if (request.Annotations.ContainsKey("example.com/refuse"))
            throw new RpcException(new Status(StatusCode.ResourceExhausted, "over quota"));
        lock (Balancers) Balancers[request.Service] = request;
        return Task.FromResult(new LoadBalancerStatus { Ingress = { new LoadBalancerStatus.Types.Ingress { Ip = "203.0.113.9" } } });
    }

    public override Task<DeleteLoadBalancerResponse> DeleteLoadBalancer(LoadBalancerRequest request, ServerCallContext context)
    {
        lock (Balancers) Balancers.Remove(request.Service);
        return Task.FromResult(new DeleteLoadBalancerResponse());
    }

    public override Task<Instance> GetInstance(Node request, ServerCallContext context) => Task.FromResult(new Instance
    {
        State = request.Name == "gone" ? Instance.Types.State.Deleted : Instance.Types.State.Running,
        ProviderId = "example://" + request.Name,
        Addresses = { new Instance.Types.NodeAddress { Type = "InternalIP", Address = "192.0.2.7" } },
    });

    public async ValueTask DisposeAsync()
    {
        if (_app is not null) await _app.DisposeAsync();
    }
}
