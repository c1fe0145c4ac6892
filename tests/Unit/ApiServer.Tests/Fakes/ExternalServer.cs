using System.Collections.Concurrent;
using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Http;
using MiniKube.Machinery.Hosting.Tls;

namespace MiniKube.ApiServer.Tests.Fakes;

/// <summary>A server with real TLS that an administrator would configure: an issuer of tokens, or a webhook.</summary>
internal sealed class ExternalServer : IAsyncDisposable
{
    private static readonly Lazy<(string Authority, IssuedCertificate Server)> Certificates = new(() =>
    {
        using var authority = CertificateAuthority.Create("external");
        return (authority.Certificate.ExportCertificatePem(), authority.Issue(
            new CertificateSpec { CommonName = "server", IpAddresses = [System.Net.IPAddress.Loopback], Usage = CertificateUsage.Server }));
    });

    private LoopbackServer _server = null!;
    private SlowLink? _link;

    public static string Authority => Certificates.Value.Authority;

    public string Url => (_link?.Through(_server.Address) ?? _server.Address).ToString().TrimEnd('/');

    public ConcurrentQueue<(string Path, string Authorization, JsonNode? Body)> Requests { get; } = new();

    /// <summary>Gets the path, and returns the body of the response; null for an error.</summary>
    public Func<string, string?> Answer { get; set; } = _ => "{}";

    public static async Task<ExternalServer> StartAsync()
    {
        var server = new ExternalServer();
        server._server = await LoopbackServer.StartAsync(server.HandleAsync, Certificates.Value.Server.ToX509());
        return server;
    }

    /// <returns>The path of a kubeconfig for this server.</returns>
    public string Kubeconfig(TestFiles files, string user = "{token: ours}")
    {
        files.Write("ca.crt", Authority);
        return files.Write("webhook.conf", $$$"""
            clusters: [{name: c, cluster: {server: "{{{Url}}}/hook", certificate-authority: ca.crt}}]
            users: [{name: u, user: {{{user}}} }]
            contexts: [{name: x, context: {cluster: c, user: u}}]
            current-context: x
            """);
    }

    /// <summary>From now on, <see cref="Url"/> leads through a link that delays and splits replies.</summary>
    public SlowLink UseSlowLink() => _link = SlowLink.To(_server.Address);

    public async ValueTask DisposeAsync()
    {
        if (_link is not null) await _link.DisposeAsync();
        await _server.DisposeAsync();
    }

    private async Task HandleAsync(HttpContext http)
    {
        JsonNode? body = HttpMethods.IsPost(http.Request.Method) ? await JsonNode.ParseAsync(http.Request.Body) : null;
        Requests.Enqueue((http.Request.Path, http.Request.Headers.Authorization.ToString(), body));
        if (Answer(http.Request.Path) is { } answer) await http.Response.WriteAsync(answer);
        else http.Response.StatusCode = 500;
    }
}
