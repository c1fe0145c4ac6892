using System.Collections.Concurrent;
using System.Threading.Channels;
using Dra.Health;
using Dra.V1;
using Grpc.Core;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using PluginRegistration.V1;

namespace MiniKube.Kubelet.Tests.Devices.Claims;

/// <summary>A DRA driver on one socket. Every claim has the devices <c>a</c> and <c>b</c>, for the requests of the same names.</summary>
internal sealed class CardDriver(string version) : DRAPlugin.DRAPluginBase
{
    public const string Name = "card.example.com";
    private WebApplication? _app;

    public ConcurrentQueue<string> Calls { get; } = [];

    public Channel<DeviceHealth> Health { get; } = Channel.CreateUnbounded<DeviceHealth>();

    public string Error { get; set; } = "";

    public Func<Task> Preparing { get; set; } = () => Task.CompletedTask;

    public RegistrationStatus? Verdict { get; private set; }

    /// <summary>Only v1 comes with the health service.</summary>
    public async Task StartAsync(string socket)
    {
        var builder = WebApplication.CreateEmptyBuilder(new());
        builder.Logging.ClearProviders();
        builder.WebHost.UseKestrelCore().ConfigureKestrel(k => k.ListenUnixSocket(socket, o => o.Protocols = HttpProtocols.Http2));
        builder.Services.AddSingleton(this).AddSingleton(new Beta(this)).AddSingleton(new Reporter(this))
            .AddSingleton(new Registrar(this, version)).AddGrpc();
        _app = builder.Build();
        _app.MapGrpcService<Registrar>();
        if (version == "v1.DRAPlugin")
        {
            _app.MapGrpcService<CardDriver>();
            _app.MapGrpcService<Reporter>();
        }
        else _app.MapGrpcService<Beta>();
        await _app.StartAsync();
    }

    public async Task StopAsync()
    {
        if (Interlocked.Exchange(ref _app, null) is { } app) await app.DisposeAsync();
    }

    public override async Task<NodePrepareResourcesResponse> NodePrepareResources(NodePrepareResourcesRequest request,
        ServerCallContext context)
    {
        await Preparing();
        var response = new NodePrepareResourcesResponse();
        foreach (var claim in request.Claims)
        {
            Calls.Enqueue($"prepare {claim.Uid}");
            response.Claims[claim.Uid] = new() { Error = Error, Devices = { Card("a"), Card("b") } };
        }
        return response;
    }

    public override Task<NodeUnprepareResourcesResponse> NodeUnprepareResources(NodeUnprepareResourcesRequest request,
        ServerCallContext context)
    {
        var response = new NodeUnprepareResourcesResponse();
        foreach (var claim in request.Claims)
        {
            Calls.Enqueue($"unprepare {claim.Uid}");
            response.Claims[claim.Uid] = new() { Error = Error };
        }
        return Task.FromResult(response);
    }

    private static Device Card(string name) =>
        new() { PoolName = "pool", DeviceName = name, RequestNames = { name }, CdiDeviceIds = { $"example.com/card={name}" } };

    private sealed class Beta(CardDriver driver) : Dra.V1Beta1.DRAPlugin.DRAPluginBase
    {
        public override Task<NodePrepareResourcesResponse> NodePrepareResources(NodePrepareResourcesRequest request,
            ServerCallContext context) => driver.NodePrepareResources(request, context);

        public override Task<NodeUnprepareResourcesResponse> NodeUnprepareResources(NodeUnprepareResourcesRequest request,
            ServerCallContext context) => driver.NodeUnprepareResources(request, context);
    }

    private sealed class Reporter(CardDriver driver) : DRAResourceHealth.DRAResourceHealthBase
    {
        public override async Task NodeWatchResources(NodeWatchResourcesRequest request,
            IServerStreamWriter<NodeWatchResourcesResponse> responseStream, ServerCallContext context)
        {
            await foreach (var health in driver.Health.Reader.ReadAllAsync(context.CancellationToken))
                await responseStream.WriteAsync(new() { Devices = { health } }, context.CancellationToken);
        }
    }

    private sealed class Registrar(CardDriver driver, string version) : PluginRegistration.V1.Registration.RegistrationBase
    {
        public override Task<PluginInfo> GetInfo(InfoRequest request, ServerCallContext context) =>
            Task.FromResult(new PluginInfo { Type = "DRAPlugin", Name = Name, SupportedVersions = { version } });

        public override Task<RegistrationStatusResponse> NotifyRegistrationStatus(RegistrationStatus request, ServerCallContext context)
        {
            driver.Verdict = request;
            return Task.FromResult(new RegistrationStatusResponse());
        }
    }
}
