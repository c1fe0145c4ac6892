using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace MiniKube.CsiDriver;

/// <summary>Serves the driver and its registration on one socket in the kubelet's <c>plugins_registry</c>.</summary>
public sealed class RunningDriver : IAsyncDisposable
{
    public const string Name = "folder.example.com";
    private readonly WebApplication _app;
    private readonly FolderNode _node;

    private RunningDriver(WebApplication app, FolderNode node) => (_app, _node) = (app, node);

    /// <summary>Raised with the name of the call and the volume, before the call is served.</summary>
    public event Action<string> Called
    {
        add => _node.Called += value;
        remove => _node.Called -= value;
    }

    /// <summary>How many volumes the driver says that the node can have.</summary>
    public long MaxVolumes
    {
        get => _node.MaxVolumes;
        set => _node.MaxVolumes = value;
    }

    /// <param name="file">The name of the socket.</param>
    public static async Task<RunningDriver> StartAsync(string registry, string data, string file = Name + "-reg.sock")
    {
        var socket = Path.Combine(registry, file);
        File.Delete(socket);
        var node = new FolderNode(data);
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.ConfigureKestrel(k => k.ListenUnixSocket(socket, o => o.Protocols = HttpProtocols.Http2));
        builder.Services.AddGrpc();
        builder.Services.AddSingleton(node);
        builder.Services.AddSingleton(new DriverRegistration(socket));
        var app = builder.Build();
        app.MapGrpcService<FolderNode>();
        app.MapGrpcService<DriverRegistration>();
        await app.StartAsync();
        return new RunningDriver(app, node);
    }

    public Task WaitForShutdownAsync() => _app.WaitForShutdownAsync();

    public ValueTask DisposeAsync() => _app.DisposeAsync();
}
