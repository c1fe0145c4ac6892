using System.Net;
using System.Net.Sockets;
using Grpc.Core;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.AspNetCore.Server.Kestrel.Transport.Sockets;
using Microsoft.Extensions.DependencyInjection;
using MiniKube.Machinery.Grpc.Client;
using MiniKube.Machinery.Grpc.Server;
using MiniKube.Machinery.Hosting;

namespace MiniKube.Node.Kubelet.Server.Sockets;

/// <summary>Serves a gRPC service on a Unix socket. The server starts with the first client, because most nodes never have one.</summary>
internal sealed class SocketServer(NodeSocket socket, Func<ServerServiceDefinition> service, ILoggerFactory logs)
{
    public async Task RunAsync(CancellationToken cancellationToken) =>
        await ServeAsync(await socket.AcceptAsync(cancellationToken), cancellationToken);

    private async Task ServeAsync(Socket first, CancellationToken cancellationToken)
    {
        using var connections = new SocketConnectionContextFactory(new SocketConnectionFactoryOptions(), logs.CreateLogger("kubelet"));
        await using var transport = new Transport(socket, first, connections, cancellationToken);
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.Services.LeaveSignalsToProcess();
        builder.Services.AddGrpcServer(ChannelSettings.DefaultMaxReceiveMessageSize, logs);
        builder.Services.Configure<Microsoft.Extensions.Hosting.HostOptions>(o => o.ShutdownTimeout = TimeSpan.FromSeconds(1));
        builder.WebHost.UseKestrelCore().ConfigureKestrel(kestrel =>
            kestrel.UseGrpcLimits().Listen(transport.EndPoint, listen => listen.Protocols = HttpProtocols.Http2));
        builder.Services.AddSingleton<IConnectionListenerFactory>(transport); // Kestrel uses the last one
        await using var app = builder.Build();
        app.MapGrpcService(service());
        await app.StartAsync(cancellationToken);
        await Task.Delay(Timeout.InfiniteTimeSpan, cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await app.StopAsync(CancellationToken.None);
    }

    /// <summary>Gives Kestrel the connections of a socket that is already listening.</summary>
    private sealed class Transport(NodeSocket socket, Socket first, SocketConnectionContextFactory connections, CancellationToken stopping)
        : IConnectionListenerFactory, IConnectionListener
    {
        private Socket? _first = first;

        public EndPoint EndPoint { get; } = first.LocalEndPoint!;

        public ValueTask<IConnectionListener> BindAsync(EndPoint endpoint, CancellationToken cancellationToken = default) => new(this);

        public async ValueTask<ConnectionContext?> AcceptAsync(CancellationToken cancellationToken = default)
        {
            try
            {
                return connections.Create(Interlocked.Exchange(ref _first, null) ?? await socket.AcceptAsync(stopping));
            }
            catch (OperationCanceledException)
            {
                return null;
            }
        }

        public ValueTask UnbindAsync(CancellationToken cancellationToken = default) => ValueTask.CompletedTask;

        public ValueTask DisposeAsync()
        {
            _first?.Dispose();
            return ValueTask.CompletedTask;
        }
    }
}
