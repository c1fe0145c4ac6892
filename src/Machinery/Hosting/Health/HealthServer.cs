using System.Net;
using System.Security.Cryptography.X509Certificates;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.AspNetCore.Server.Kestrel.Https;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using MiniKube.Machinery.Hosting.Loops;
using MiniKube.Machinery.Hosting.Metrics;
using MiniKube.Machinery.Hosting.Options;
using MiniKube.Machinery.Hosting.Tls;
using MiniKube.Machinery.Limits;

namespace MiniKube.Machinery.Hosting.Health;

/// <summary>Where and how the health port listens.</summary>
public sealed record HealthServerOptions
{
    public string Address { get; init; } = "127.0.0.1";

    /// <summary>0 takes any free port.</summary>
    public required int Port { get; init; }

    /// <summary>False serves plain HTTP.</summary>
    public bool Tls { get; init; } = true;

    /// <summary>Null with TLS makes a self-signed certificate.</summary>
    public Func<X509Certificate2>? Certificate { get; init; }

    /// <summary>The versions of TLS and the cipher suites.</summary>
    public TlsSettings Handshakes { get; init; } = TlsSettings.Default;

    /// <summary>Authorities of the clients that may read metrics; null lets anyone who reaches the port.</summary>
    public Func<X509Certificate2Collection>? ClientTrust { get; init; }

    /// <summary>The only addresses from which metrics may be read; empty allows all.</summary>
    public IReadOnlyList<IPAddress> MetricsClients { get; init; } = [];

    /// <summary>Updates metrics that are too costly to keep up to date while nobody reads them.</summary>
    public Func<CancellationToken, Task>? BeforeMetrics { get; init; }

    /// <summary>What is served at <c>/metrics/resources</c>, if anything.</summary>
    public MetricRegistry? ResourceMetrics { get; init; }

    /// <summary>The options that a component's flags ask for. Certificates are reloaded when their files change.</summary>
    /// <exception cref="IOException">A certificate cannot be read.</exception>
    /// <exception cref="FlagException">A certificate lacks its key, a key its certificate, or a value is not supported.</exception>
    public static HealthServerOptions From(SecureServingFlags flags, int port, ILogger log)
    {
        SecureServingFlags.CheckPair(flags.CertFile, flags.KeyFile);
        if (flags.Profiling) throw new FlagException("only --profiling=false is supported");
        var handshakes = TlsSettings.Parse(flags.MinVersion, flags.CipherSuites);
        foreach (var warning in handshakes.Warnings) HostingLog.FlagWarning(log, warning);
        var certificate = flags is { CertFile: { } cert, KeyFile: { } key } ? new ReloadingCertificate(cert, key, log: log) : null;
        var trust = flags.ClientCaFile is { } authorities ? new ReloadingTrust(authorities, log: log) : null;
        return new HealthServerOptions
        {
            Address = flags.BindAddress,
            Port = port,
            Handshakes = handshakes,
            Certificate = certificate is null ? null : () => certificate.Current,
            ClientTrust = trust is null ? null : () => trust.Current,
        };
    }
}

/// <summary>A small listener for health and metrics, apart from what the component serves otherwise.</summary>
public sealed class HealthServer : IAsyncDisposable
{
    /// <summary>Pods reach some health ports. Without a limit their connections would take all files that the process may open.</summary>
    public const int MaxConnections = 200;

    public static readonly Limit Connections = new("connections-per-health-port", MaxConnections, "connections")
    {
        Rule = "The connections of a port for health or metrics, of the console, and of the metrics server. When a port is full, the "
            + "client address with the most connections loses one.",
        InKubernetes = "No limit.",
    };

    private readonly WebApplication _app;
    private ComponentMetrics? _common;

    private HealthServer(WebApplication app) => _app = app;

    /// <summary>The address it listens on, with the real port.</summary>
    public Uri Address => new(_app.Urls.First());

    /// <param name="metrics">Null serves health only, for a port that is open to pods. A registry gets the
    /// <see cref="ComponentMetrics"/>.</param>
    /// <exception cref="IOException">The port is taken.</exception>
    public static async Task<HealthServer> StartAsync(HealthServerOptions options, HealthChecks checks, MetricRegistry? metrics,
        ILoggerFactory logs, CancellationToken cancellationToken)
    {
        var turns = new KeyedLocks();
        var server = await StartAsync(options, http => HandleAsync(http, options, checks, metrics, turns), logs, cancellationToken);
        if (metrics is not null) server._common = new ComponentMetrics(metrics);
        return server;
    }

    /// <param name="handler">Answers all requests.</param>
    /// <exception cref="IOException">The port is taken.</exception>
    public static async Task<HealthServer> StartAsync(HealthServerOptions options, RequestDelegate handler, ILoggerFactory logs,
        CancellationToken cancellationToken)
    {
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.Services.AddSingleton(logs).LeaveSignalsToProcess();
        builder.WebHost.UseKestrelForUntrustedClients().ConfigureKestrel(kestrel =>
        {
            kestrel.AddServerHeader = false;
            kestrel.Listen(IPAddress.Parse(options.Address), options.Port, listen =>
            {
                listen.Protocols = HttpProtocols.Http1; // an HTTP/2 connection can hold megabytes of headers
                listen.Use(new ConnectionShares(Connections).Limit);
                Secure(listen, options);
            });
        });
        var app = builder.Build();
        app.Run(UntrustedClients.TakingTurns(handler));
        try
        {
            await app.StartAsync(cancellationToken);
        }
        catch
        {
            await app.DisposeAsync();
            throw;
        }
        var server = new HealthServer(app);
        HostingLog.Serving(logs.CreateLogger<HealthServer>(), server.Address.ToString());
        return server;
    }

    public async ValueTask DisposeAsync()
    {
        _common?.Dispose();
        using var soon = new CancellationTokenSource(TimeSpan.FromSeconds(1));
        await _app.StopAsync(soon.Token);
        await _app.DisposeAsync();
    }

    private static void Secure(ListenOptions listen, HealthServerOptions options)
    {
        if (!options.Tls) return;
        var certificate = options.Certificate;
        if (certificate is null)
        {
            var own = ServerTls.SelfSigned(Environment.MachineName);
            certificate = () => own;
        }

        var clients = options.ClientTrust is null ? ClientCertificates.None : ClientCertificates.Requested;
        listen.UseTls(certificate, options.ClientTrust, clients, options.Handshakes);
    }

    private static async Task HandleAsync(HttpContext http, HealthServerOptions options, HealthChecks checks, MetricRegistry? metrics,
        KeyedLocks turns)
    {
        if (await HealthHandler.TryHandleAsync(http, checks)) return;
        if (metrics is null || PageAt(http, options, checks, metrics) is not { } render)
        {
            http.Response.StatusCode = StatusCodes.Status404NotFound;
            await http.Response.WriteAsync("404 page not found\n", http.RequestAborted);
        }
        else if (options.MetricsClients.Count > 0 && !options.MetricsClients.Contains(http.Connection.RemoteIpAddress))
        {
            http.Response.StatusCode = StatusCodes.Status403Forbidden;
            await http.Response.WriteAsync("Forbidden\n", http.RequestAborted);
        }
        else if (options.ClientTrust is not null && !Known(http.Connection.ClientCertificate, options.ClientTrust()))
        {
            http.Response.StatusCode = StatusCodes.Status401Unauthorized;
            await http.Response.WriteAsync("Unauthorized\n", http.RequestAborted);
        }
        else
        {
            string text;
            // One client at a time, because this takes milliseconds, and pods may ask on all connections at once.
            using (await turns.EnterAsync("metrics", http.RequestAborted)) text = await render();
            http.Response.ContentType = MetricRegistry.ContentType;
            await http.Response.WriteAsync(text, http.RequestAborted);
        }
    }

    private static Func<Task<string>>? PageAt(HttpContext http, HealthServerOptions options, HealthChecks checks, MetricRegistry metrics)
    {
        var path = http.Request.Path;
        if (path == "/metrics/slis") return () => checks.MetricsAsync(http.RequestAborted);
        if (path == "/metrics/resources" && options.ResourceMetrics is { } resources) return () => Task.FromResult(resources.Render());
        if (path != "/metrics") return null;
        return async () =>
        {
            if (options.BeforeMetrics is { } update) await update(http.RequestAborted);
            return metrics.Render();
        };
    }

    private static bool Known(X509Certificate2? certificate, X509Certificate2Collection trust) =>
        certificate is not null && TlsTrust.IsIssuedBy(certificate, trust, CertificateUsage.Client);
}
