using System.Net;
using System.Security.Cryptography.X509Certificates;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.AspNetCore.WebUtilities;
using Microsoft.Extensions.DependencyInjection;
using MiniKube.Machinery.Hosting;
using MiniKube.Machinery.Hosting.Health;
using MiniKube.Machinery.Hosting.Tls;
using MiniKube.Node.Kubelet.Configuration;

namespace MiniKube.Node.Kubelet.Server;

/// <summary>The kubelet's port: HTTPS, for authorized users with a client certificate of the cluster's CA or a token.</summary>
public sealed class KubeletServer(KubeletSettings settings, KubeletEndpoints endpoints, Func<X509Certificate2> certificate,
    AccessReviews reviews, IServerFilters filters, ILoggerFactory logs, TimeProvider time)
{
    private static readonly TimeSpan ShutdownGrace = TimeSpan.FromSeconds(1);
    private const long MaxBody = 1024 * 1024;

    private readonly Func<X509Certificate2Collection>? _trust = Trust(settings, time);

    /// <summary>Serves until cancelled.</summary>
    /// <exception cref="IOException">The port is taken.</exception>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.Services.AddSingleton(logs);
        builder.Services.LeaveSignalsToProcess();
        builder.Services.AddRoutingCore();
        builder.Services.Configure<Microsoft.Extensions.Hosting.HostOptions>(o => o.ShutdownTimeout = ShutdownGrace);
        builder.WebHost.UseKestrelForUntrustedClients().ConfigureKestrel(Configure);
        await using var app = builder.Build();
        app.Use(RequestException.RespondAsync);
        app.Use(AuthorizeAsync);
        app.Use(new IdleStreams(settings.Hardening.StreamIdleTimeout, time).ServeAsync);
        app.UseRouting();
        endpoints.Map(app);
        await app.StartAsync(cancellationToken);
        var log = logs.CreateLogger<KubeletServer>();
        foreach (var warning in settings.Hardening.Tls.Warnings) log.TlsWarning(warning);
        log.Serving($"https://{settings.Address}:{settings.Port}");
        await Task.Delay(Timeout.InfiniteTimeSpan, time, cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await app.StopAsync(CancellationToken.None);
    }

    private void Configure(KestrelServerOptions kestrel)
    {
        kestrel.AddServerHeader = false;
        kestrel.Limits.MaxRequestBodySize = MaxBody;
        kestrel.Limits.MaxRequestLineSize = 64 * 1024; // it contains the command of an exec
        kestrel.Limits.MinRequestBodyDataRate = null;
        kestrel.Limits.MinResponseDataRate = null;
        kestrel.Listen(IPAddress.Parse(settings.Address), settings.Port, listen =>
        {
            // WebSockets of kubectl's kind upgrade an HTTP/1.1 connection.
            listen.Protocols = HttpProtocols.Http1;
            listen.Use(filters.ForConnections);
            listen.UseTls(certificate, _trust, ClientCertificates.Requested, settings.Hardening.Tls);
        });
    }

    private static Func<X509Certificate2Collection>? Trust(KubeletSettings settings, TimeProvider time)
    {
        if (settings.ClientCaFile is not { } ca) return null;
        var file = new ReloadingTrust(ca, time);
        return () => file.Current;
    }

    private async Task AuthorizeAsync(HttpContext http, RequestDelegate next)
    {
        var certificate = await http.Connection.GetClientCertificateAsync(http.RequestAborted);
        if (certificate is not null && (_trust is null || !TlsTrust.IsIssuedBy(certificate, _trust(), CertificateUsage.Client)))
            certificate = null;
        var (user, groups) = (certificate is null ? null : CertificateSubject.Of(certificate)) ?? new CertificateSubject("", []);
        var code = KubeletAuthorization.Allows(user, groups) || KubeletAuthorization.AllowsMonitoring(groups, http.Request)
            ? StatusCodes.Status200OK
            : await reviews.CheckAsync(http, certificate);
        if (code == StatusCodes.Status200OK)
        {
            await next(http);
            return;
        }
        http.Response.StatusCode = code;
        http.Response.Headers.Connection = "close"; // anybody could keep thousands open
        await http.Response.WriteAsync(
            code == StatusCodes.Status403Forbidden ? Forbidden(user, http.Request) : ReasonPhrases.GetReasonPhrase(code),
            http.RequestAborted);
    }

    private static string Forbidden(string user, HttpRequest request)
    {
        var (verb, subresources) = KubeletAuthorization.PermissionFor(request);
        var who = user.Length > 0 ? $"user={user}, " : "";
        return $"Forbidden ({who}verb={verb}, resource=nodes, subresource(s)=[{string.Join(' ', subresources)}])";
    }
}
