using System.Net;
using System.Net.Security;
using System.Security.Authentication;
using System.Text;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.AspNetCore.Server.Kestrel.Https;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using MiniKube.Addons.Gateway.Routing;
using MiniKube.Machinery.Hosting;
using MiniKube.Machinery.Hosting.Tls;
using Yarp.ReverseProxy.Forwarder;

namespace MiniKube.Addons.Gateway.Serving;

/// <summary>The server of one TCP port. Its routes are replaced while it runs.</summary>
internal sealed class PortServer : IAsyncDisposable
{
    /// <summary>For each connection whose backend reads more slowly than its client sends. The default is a megabyte.</summary>
    private const int MaxBufferedBytes = 128 * 1024;

    private const int MaxRequestLineBytes = 128 * 1024;
    private const int MaxHeaderBytes = 256 * 1024;
    private const int MaxHeaders = 1000;

    private static readonly TimeSpan DrainTime = TimeSpan.FromSeconds(10);

    private readonly WebApplication _app;
    private readonly Lazy<SslStreamCertificateContext> _fallback;
    private readonly StreamForwarder _streams;
    private volatile PortRoutes _routes;

    /// <param name="port">As objects name it, and clients see it.</param>
    /// <param name="fallback">For names that have no certificate.</param>
    public PortServer(int port, IPEndPoint address, PortRoutes routes, RequestHandler handler, StreamForwarder streams,
        Lazy<SslStreamCertificateContext> fallback)
    {
        (_routes, _streams, _fallback) = (routes, streams, fallback);
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());

        // It has no log: YARP would write each request to it, with a query that can contain secrets.
        builder.Services.AddSingleton<ILoggerFactory>(NullLoggerFactory.Instance).LeaveSignalsToProcess().AddHttpForwarder();
        builder.WebHost.UseKestrelCore().UseSockets(sockets => sockets.MaxReadBufferSize = MaxBufferedBytes)
            .ConfigureKestrel(kestrel => Configure(kestrel, address));
        _app = builder.Build();
        var yarp = _app.Services.GetRequiredService<IHttpForwarder>();
        _app.Use(RequestLines.FollowAsync).Run(http => handler.HandleAsync(http, _routes.PublicPort ?? port, _routes, yarp));
    }

    /// <summary>They must not change whether the port has TLS.</summary>
    public PortRoutes Routes
    {
        get => _routes;
        set => _routes = value;
    }

    /// <summary>With the real port, once it has started.</summary>
    public Uri Address => new(_app.Urls.First());

    /// <exception cref="IOException">The port is taken.</exception>
    public Task StartAsync(CancellationToken cancellationToken) => _app.StartAsync(cancellationToken);

    /// <summary>Closes the port, and gives the requests in progress some time to end.</summary>
    public async ValueTask DisposeAsync()
    {
        using var limit = new CancellationTokenSource(DrainTime);
        await _app.StopAsync(limit.Token);
        await _app.DisposeAsync();
    }

    private void Configure(KestrelServerOptions kestrel, IPEndPoint address)
    {
        kestrel.AddServerHeader = false;
        kestrel.AllowAlternateSchemes = true; // see PlainHttp2
        kestrel.AllowHostHeaderOverride = true; // an absolute target wins
        kestrel.Limits.MaxRequestLineSize = MaxRequestLineBytes;
        kestrel.Limits.MaxRequestHeadersTotalSize = kestrel.Limits.Http2.MaxRequestHeaderFieldSize = MaxHeaderBytes;
        kestrel.Limits.MaxRequestHeaderCount = MaxHeaders;
        kestrel.Limits.MaxRequestBodySize = null;
        kestrel.Limits.MinRequestBodyDataRate = null; // a stream can be idle
        kestrel.RequestHeaderEncodingSelector = kestrel.ResponseHeaderEncodingSelector = _ => Encoding.Latin1; // bytes pass unchanged
        kestrel.Listen(address, listen =>
        {
            listen.Protocols = HttpProtocols.Http1AndHttp2;
            listen.Use(next => connection => _routes.HasStreams ? ServeStreamAsync(connection, next) : next(connection));
            if (_routes.IsTls) listen.UseHttps(new TlsHandshakeCallbackOptions { OnConnection = hello => new(TlsOptionsFor(hello)) });
            else listen.Use(PlainHttp2.Detect);
            listen.Use(RequestLines.Escape);
        });
    }

    private async Task ServeStreamAsync(ConnectionContext connection, ConnectionDelegate webServer)
    {
        if (!await _streams.TryServeAsync(connection, _routes)) await webServer(connection);
    }

    private SslServerAuthenticationOptions TlsOptionsFor(TlsHandshakeCallbackContext hello)
    {
        var routes = _routes;
        var name = Handshake.Normalize(hello.ClientHelloInfo.ServerName);
        var clients = routes.ListenerFor(name)?.Clients is { } wanted && !routes.IsForIngress(name) ? wanted : null;
        hello.Connection.Features.Set(new Handshake(name, clients));
        var options = new SslServerAuthenticationOptions
        {
            ServerCertificateContext = routes.CertificateFor(name) ?? _fallback.Value,
            EnabledSslProtocols = SslProtocols.Tls12 | SslProtocols.Tls13,
        };
        if (clients is null) return options;

        options.ClientCertificateRequired = true;
        options.AllowTlsResume = false; // a session lacks the certificates between the client's and the authority's
        options.CertificateChainPolicy = Authorities.Offline();
        options.RemoteCertificateValidationCallback = (_, certificate, chain, _) =>
            clients.IsOptional || clients.Authorities.HaveIssued(certificate, chain, CertificateUsage.Client);
        return options;
    }
}
