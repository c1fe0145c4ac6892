using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography.X509Certificates;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using MiniKube.ControlPlane.ApiServer.Http.Pipeline;
using MiniKube.ControlPlane.ApiServer.Http.Responses;
using MiniKube.ControlPlane.ApiServer.Protections.Connections;
using MiniKube.ControlPlane.ApiServer.Tuning;
using MiniKube.Machinery.Hosting;
using MiniKube.Machinery.Hosting.Health;
using MiniKube.Machinery.Hosting.Options;
using MiniKube.Machinery.Hosting.Tls;

namespace MiniKube.ControlPlane.ApiServer.Composition;

/// <summary>
/// Configures Kestrel for Kubernetes clients: HTTPS with optional client certificates, HTTP/1.1 and HTTP/2, streams that last for hours.
/// </summary>
public static class WebServer
{
    /// <summary>As in Kubernetes. All streams of a connection can start at once, and delay the handshakes of others.</summary>
    private const int StreamsPerConnection = 250;

    /// <exception cref="IOException">The port is in use.</exception>
    public static async Task<WebApplication> StartAsync(
        ApiServerOptions options, ApiPipeline pipeline, TimeProvider time, ILoggerFactory logs, CancellationToken cancellationToken)
    {
        WebApplicationBuilder builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.Services.AddSingleton(logs);
        builder.Services.AddSingleton(_ => new ConnectionTurns());
        builder.Services.LeaveSignalsToProcess();
        builder.WebHost.UseKestrelForUntrustedClients()
            .ConfigureKestrel(kestrel => Configure(kestrel, options, time, logs.CreateLogger("http")));
        WebApplication app = builder.Build();
        app.Run(options.HasTenants ? UntrustedClients.TakingTurns(pipeline.InvokeAsync) : pipeline.InvokeAsync);
        await app.StartAsync(cancellationToken);
        return app;
    }

    private static void Configure(KestrelServerOptions kestrel, ApiServerOptions options, TimeProvider time, ILogger log)
    {
        var sender = new BodySender(time);
        kestrel.AddServerHeader = false;
        kestrel.ResponseHeaderEncodingSelector = BodyWriter.EncodingOf;
        KestrelServerLimits limits = kestrel.Limits;
        limits.MaxRequestBodySize = null; // bodies are read up to the API's own limit; streams have none
        limits.MinRequestBodyDataRate = null;
        limits.MinResponseDataRate = null; // BodySender has its own limit; logs and sessions have none
        // Kubernetes allows 1 MiB for the request line and the headers together.
        (limits.MaxRequestHeaderCount, limits.MaxRequestHeadersTotalSize, limits.MaxRequestLineSize) =
            options.HasTenants ? (100, 64 * 1024, 32 * 1024) : (10_000, 1024 * 1024, 1024 * 1024);
        limits.KeepAliveTimeout = TimeSpan.FromMinutes(5);
        limits.Http2.MaxStreamsPerConnection = StreamsPerConnection;
        limits.Http2.InitialConnectionWindowSize = OpenRequests.ConnectionWindow;
        limits.Http2.KeepAlivePingDelay = TimeSpan.FromSeconds(30);
        limits.Http2.KeepAlivePingTimeout = TimeSpan.FromSeconds(15);
        Func<X509Certificate2> certificate = Certificate(options);
        var authorities = ClientAuthorities(options, time);
        kestrel.Listen(IPAddress.Parse(options.BindAddress), options.SecurePort, listen =>
        {
            listen.Protocols = HttpProtocols.Http1AndHttp2;
            if (options.HasGuards)
                listen.Use(new ConnectionShares(ConnectionLimit.Connections).Limit);
            listen.Use(next => connection =>
            {
                connection.Features.Set(sender);
                return ServeAsync(next, connection, log);
            });
            listen.Use(CorkedOutput.Cork);
            listen.UseTls(certificate, authorities, ClientCertificates.Requested,
                TlsSettings.Parse(options.TlsMinVersion, options.TlsCipherSuites));
            if (options.HasTenants)
                listen.Use(kestrel.ApplicationServices.GetRequiredService<ConnectionTurns>().Pace);
            listen.Use(new GatheredOutput(time).Gather);
        });
    }

    /// <summary>The pipeline handles errors itself. The remaining ones are broken connections, which are not worth logging.</summary>
    private static async Task ServeAsync(ConnectionDelegate next, ConnectionContext connection, ILogger log)
    {
        try
        {
            await next(connection);
        }
        catch (Exception e)
            when (connection.ConnectionClosed.IsCancellationRequested
                || e is IOException or SocketException or ObjectDisposedException or OperationCanceledException)
        {
            ApiLog.ConnectionBroke(log, connection.ConnectionId, e.Message);
        }
    }

    private static Func<X509Certificate2Collection> ClientAuthorities(ApiServerOptions options, TimeProvider time)
    {
        string[] paths = [options.Authentication.ClientCaFile, options.Authentication.RequestHeader.ClientCaFile];
        ReloadingTrust[] files = [.. paths.Where(path => path.Length > 0).Select(path => new ReloadingTrust(path, time))];
        return () => [.. files.SelectMany(file => file.Current)];
    }

    private static Func<X509Certificate2> Certificate(ApiServerOptions options)
    {
        if (options.TlsCertFile.Length > 0)
        {
            var files = new ReloadingCertificate(options.TlsCertFile, options.TlsPrivateKeyFile);
            return () => files.Current;
        }
        X509Certificate2 own = ServerTls.SelfSigned(options.Advertised);
        return () => own;
    }
}
