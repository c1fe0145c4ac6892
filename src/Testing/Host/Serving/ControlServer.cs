using System.Net;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Hosting;
using MiniKube.Machinery.Hosting.Options;
using MiniKube.Machinery.Hosting.Tls;
using MiniKube.Testing.Host.Api;
using MiniKube.Testing.Host.Clusters;
using MiniKube.Testing.Host.Tuning;
using MiniKube.Testing.Protocol;

namespace MiniKube.Testing.Host.Serving;

/// <summary>The socket of a host: HTTP on loopback, with a bearer token. Errors are <c>{"message": …}</c>.
/// <c>POST /clusters</c> takes a <see cref="ClusterRequest"/>, and returns <see cref="ClusterAccess"/> when the cluster is ready.
/// <c>POST /clusters/ID/objects</c> takes a <see cref="CopyRequest"/>.
/// <c>GET /clusters/ID/log</c> returns its last lines, and <c>DELETE /clusters/ID</c> stops it.</summary>
internal sealed class ControlServer : IAsyncDisposable
{
    private readonly WebApplication _app;
    private readonly ServedClusters _clusters;

    private ControlServer(ServedClusters clusters)
    {
        _clusters = clusters;
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.Services.LeaveSignalsToProcess();
        builder.WebHost.UseKestrelCore().ConfigureKestrel(kestrel => kestrel.Listen(IPAddress.Loopback, 0));
        _app = builder.Build();
        _app.Run(HandleAsync);
    }

    private static TestingJson Json => ClusterParts.Json;

    public string Address => _app.Urls.Single();

    public string Token { get; } = RandomNumberGenerator.GetHexString(48, lowercase: true);

    public static async Task<ControlServer> StartAsync(ServedClusters clusters, CancellationToken cancellationToken)
    {
        var server = new ControlServer(clusters);
        await server._app.StartAsync(cancellationToken);
        return server;
    }

    /// <summary>Clusters that are starting give up, because their requests are aborted.</summary>
    public async ValueTask DisposeAsync()
    {
        await _app.StopAsync(new CancellationToken(canceled: true));
        await _app.DisposeAsync();
    }

    private async Task HandleAsync(HttpContext http)
    {
        object result;
        try
        {
            result = await AnswerAsync(http);
        }
        catch (Exception e) when (!http.RequestAborted.IsCancellationRequested)
        {
            http.Response.StatusCode = e is StatusException status ? status.Code : e is FlagException or ConfigurationException ? 400 : 500;
            result = new JsonObject { ["message"] = e.Message };
        }

        await Json.WriteAsync(http, result);
    }

    private async Task<object> AnswerAsync(HttpContext http)
    {
        var presented = Encoding.UTF8.GetBytes(http.Request.Headers.Authorization.ToString());
        if (!CryptographicOperations.FixedTimeEquals(presented, Encoding.UTF8.GetBytes($"Bearer {Token}"))) throw ApiErrors.Unauthorized();
        switch (http.Request.Method, http.Request.Path.Value?.Split('/'))
        {
            case ("POST", ["", "clusters"]):
                return Access(await _clusters.StartAsync(await Json.ReadAsync<ClusterSettings>(http), http.RequestAborted));
            case ("GET", ["", "clusters", var id, "log"]) when _clusters.Find(id) is { } served:
                return new LogLines(served.Log.Lines());
            case ("POST", ["", "clusters", var id, "objects"]) when _clusters.Find(id) is { } served:
                var request = await Json.ReadAsync<CopyRequest>(http);
                var isCopied = _clusters.Find(request.From) is { } source
                    && await served.Cluster.Copies.TryCopyAsync(source.Cluster.Copies, request, http.RequestAborted);
                return new CopyResult(isCopied);
            case ("DELETE", ["", "clusters", var id]):
                await _clusters.StopAsync(id);
                return new JsonObject();
            default:
                throw ApiErrors.PathNotFound();
        }
    }

    private static ClusterAccess Access(ServedCluster served)
    {
        var paths = served.Cluster.Paths;
        using var authority = CertificateAuthority.Load(paths.PkiFile("ca.crt"), paths.PkiFile("ca.key"));
        var admin = authority.Issue(new CertificateSpec { CommonName = "mk-testing", Organizations = ["system:masters"] });
        return new(served.Id, served.Cluster.Admin.Server.GetLeftPart(UriPartial.Authority), paths.Root, paths.AdminKubeconfig,
            File.ReadAllText(paths.PkiFile("ca.crt")), admin.CertificatePem, admin.PrivateKeyPem);
    }
}
