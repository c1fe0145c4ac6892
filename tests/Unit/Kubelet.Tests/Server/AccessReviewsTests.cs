using System.Security.Cryptography.X509Certificates;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using MiniKube.Machinery.Api.Records;
using MiniKube.Machinery.Api.Types.Authorization;
using MiniKube.Machinery.Client.Rest;
using MiniKube.Machinery.Hosting.Tls;
using MiniKube.Node.Kubelet.Server;

namespace MiniKube.Kubelet.Tests.Server;

/// <summary>The API server of these tests takes every token for that of "reader", and allows only <c>get nodes/proxy</c>.</summary>
public sealed class AccessReviewsTests : IAsyncLifetime
{
    private readonly List<SubjectAccessReviewSpec> _asked = [];
    private WebApplication _api = null!;

    public async ValueTask InitializeAsync()
    {
        var builder = WebApplication.CreateSlimBuilder();
        builder.WebHost.UseUrls("http://127.0.0.1:0");
        _api = builder.Build();
        _api.Run(AnswerAsync);
        await _api.StartAsync();
    }

    public async ValueTask DisposeAsync() => await _api.DisposeAsync();

    [Theory]
    [InlineData("GET", "/metrics/probes", "get metrics", 403)]
    [InlineData("GET", "/logs/syslog", "get log", 403)]
    [InlineData("GET", "/stats/summary", "get stats", 403)]
    [InlineData("GET", "/pods", "get pods, get proxy", 200)]
    [InlineData("GET", "/healthz/ping", "get healthz, get proxy", 200)]
    [InlineData("GET", "/configz", "get configz, get proxy", 200)]
    [InlineData("GET", "/containerLogs/default/web/app", "get proxy", 200)]
    [InlineData("POST", "/metrics", "create proxy", 403)]
    [InlineData("GET", "/metrics-of-others", "create proxy", 403)]
    [InlineData("GET", "/exec/default/web/app", "create proxy", 403)]
    [InlineData("GET", "/EXEC/default/web/app", "create proxy", 403)]
    [InlineData("GET", "/attach/default/web/app", "create proxy", 403)]
    [InlineData("POST", "/run/default/web/app", "create proxy", 403)]
    [InlineData("GET", "/portForward/default/web", "create proxy", 403)]
    public async Task Certificates_and_tokens_get_the_same_review(string method, string path, string permissions, int expected)
    {
        await using var client = Client();
        using var certificate = Certificate("reader");
        var reviews = new AccessReviews(client, "n1", new TestTime());

        Assert.Equal(expected, await reviews.CheckAsync(Request(method, path), certificate));
        Assert.Equal(expected, await reviews.CheckAsync(Request(method, path, "Bearer secret"), null));

        Assert.Equal($"{permissions}, {permissions}",
            string.Join(", ", _asked.Select(a => $"{a.ResourceAttributes!.Verb} {a.ResourceAttributes.Subresource}")));
        Assert.All(_asked,
            a => Assert.Equal(("reader", "nodes", "n1"), (a.User, a.ResourceAttributes!.Resource, a.ResourceAttributes.Name)));
        Assert.Equal(["team", "system:authenticated"], _asked[0].Groups!);
    }

    [Fact]
    public async Task An_answer_is_reused_only_for_the_same_credential_and_permission()
    {
        await using var client = Client();
        using X509Certificate2 reader = Certificate("reader"), other = Certificate("other");
        var reviews = new AccessReviews(client, "n1", new TestTime());
        var logs = Request("GET", "/containerLogs/default/web/app");

        Assert.Equal(200, await reviews.CheckAsync(logs, reader));
        Assert.Equal(200, await reviews.CheckAsync(logs, reader));
        Assert.Single(_asked);
        Assert.Equal(403, await reviews.CheckAsync(Request("GET", "/exec/default/web/app"), reader));
        Assert.Equal(403, await reviews.CheckAsync(logs, other));
        Assert.Equal(401, await reviews.CheckAsync(logs, null));
    }

    [Fact]
    public async Task An_answer_expires_although_the_clock_was_set_back()
    {
        await using var client = Client();
        var time = new TestTime();
        var reviews = new AccessReviews(client, "n1", time);
        var logs = Request("GET", "/containerLogs/default/web/app", "Bearer secret");
        await reviews.CheckAsync(logs, null);

        time.SetBack(TimeSpan.FromHours(1));
        time.Advance(60);
        await reviews.CheckAsync(logs, null);

        Assert.Equal(2, _asked.Count);
    }

    [Fact]
    public async Task Nobody_passes_a_review_that_fails()
    {
        await using var api = await EmptyApi.StartAsync();
        await using var client = api.Client();
        using var certificate = Certificate("reader");
        var reviews = new AccessReviews(client, "n1", new TestTime());

        Assert.Equal(503, await reviews.CheckAsync(Request("GET", "/pods"), certificate));
        Assert.Equal(503, await reviews.CheckAsync(Request("GET", "/pods", "Bearer secret"), null));
    }

    private static DefaultHttpContext Request(string method, string path, string? authorization = null) =>
        new() { Request = { Method = method, Path = path, Headers = { Authorization = authorization } } };

    private static X509Certificate2 Certificate(string user)
    {
        using var authority = CertificateAuthority.Create("test");
        return authority.Issue(new CertificateSpec { CommonName = user, Organizations = ["team"] }).ToX509();
    }

    private KubeClient Client() => KubeClient.FromConfig(new ClientConfig { Server = new Uri(_api.Urls.First()) });

    private async Task AnswerAsync(HttpContext http)
    {
        http.Response.ContentType = "application/json";
        if (http.Request.Path.Value!.EndsWith("/tokenreviews", StringComparison.Ordinal))
        {
            await http.Response.WriteAsync("""{"status": {"authenticated": true, "user": {"username": "reader"}}}""");
            return;
        }
        using var body = new MemoryStream();
        await http.Request.Body.CopyToAsync(body);
        var spec = ApiJson.Deserialize<SubjectAccessReview>(body.ToArray()).Spec!;
        _asked.Add(spec);
        var isAllowed = spec is { User: "reader", ResourceAttributes: { Verb: "get", Subresource: "proxy" } };
        await http.Response.WriteAsync(isAllowed ? """{"status": {"allowed": true}}""" : """{"status": {"allowed": false}}""");
    }
}
