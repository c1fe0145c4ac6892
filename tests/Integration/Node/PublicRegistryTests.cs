using Microsoft.AspNetCore.Http;
using MiniKube.Node.Kubelet.Images;
using MiniKube.Node.Kubelet.Protections.VerifiedPulls;
using MiniKube.Node.Kubelet.Registration;
using MiniKube.Node.Kubelet.Runtime;
using static MiniKube.Integration.Tests.Node.ScriptedRegistry;

namespace MiniKube.Integration.Tests.Node;

/// <summary>Pulls from registries that behave like Docker Hub and other public ones.</summary>
public sealed class PublicRegistryTests(PullingNode node) : IClassFixture<PullingNode>, IAsyncLifetime
{
    private const string RateLimit = """{"errors":[{"code":"TOOMANYREQUESTS","message":"You have reached your pull rate limit."}]}""";
    private ScriptedRegistry _registry = null!, _other = null!;

    public async ValueTask InitializeAsync() => (_registry, _other) = (await StartAsync(), await StartAsync());

    public async ValueTask DisposeAsync()
    {
        await _registry.DisposeAsync();
        await _other.DisposeAsync();
    }

    [Theory]
    [InlineData(429, "application/json", RateLimit, " - Server message: toomanyrequests: You have reached your pull rate limit.")]
    [InlineData(429, "text/plain", "slow\ndown\n", " - Server message: slow down")]
    [InlineData(403, "application/json", """{"errors":[{"code":"DENIED","message":"expired"}]}""", " - Server message: denied: expired")]
    [InlineData(403, "text/plain", "an internal page", "")]
    public async Task A_refusal_keeps_Retry_After_and_the_explanation(int status, string type, string body, string expected)
    {
        var requests = 0;
        _registry.Routes["/v2/app/manifests/1"] = http =>
        {
            requests++;
            (http.Response.StatusCode, http.Response.ContentType, http.Response.Headers.RetryAfter) = (status, type, "3600");
            return http.Response.WriteAsync(body);
        };

        var error = await Assert.ThrowsAsync<RuntimeException>(() => node.PullAsync($"{_registry.Address}/app:1"));

        Assert.EndsWith("(Retry-After: 3600)" + expected, error.Message, StringComparison.Ordinal);
        Assert.Equal(2, requests); // HEAD and GET, without retries
    }

    [Fact]
    public void Docker_Hub_is_tried_after_its_mirrors_in_their_order()
    {
        var folder = node.Configure("docker.io", """
            [host."https://z.example"]
              capabilities = ["pull", "resolve"]
            [host."http://a.example:5000/cache/"]
              capabilities = ["pull", "resolve"]
            """);
        Assert.Equal(["https://z.example/v2", "http://a.example:5000/cache/v2", "https://registry-1.docker.io/v2"],
            RegistryHost.For(ImageName.Parse("nginx")!.Registry, folder).Select(host => host.Url.AbsoluteUri));
    }

    [Fact]
    public async Task An_official_image_is_pulled_with_a_token_an_index_and_signed_links_to_blobs()
    {
        _registry.Publish("library/nginx", [NewLayer(), NewLayer()]);
        PublishIndex("/v2/library/nginx/manifests/");
        _other.Routes["/token"] = http => http.Response.WriteAsync(
            http.Request.Query["scope"] == "repository:library/nginx:pull" && http.Request.Query["service"] == "registry.docker.io"
                ? """{"token":"abc","access_token":"abc","expires_in":300}"""
                : "{}");
        foreach (var (path, content) in _registry.Routes.ToArray()) _registry.Routes[path] = LikeDockerHub(path, content);
        // The server is set too, so that a failure cannot lead to the real Docker Hub.
        node.Configure("docker.io", $"""
            server = "http://{_registry.Address}/unused"
            [host."http://{_registry.Address}"]
              capabilities = ["pull", "resolve"]
            """);

        Assert.Equal(["docker.io/library/nginx:latest"], (await node.PullAsync("nginx")).RepoTags);
    }

    private void PublishIndex(string manifests)
    {
        var manifest = _registry.Routes.Keys.Single(path => path.StartsWith(manifests + "sha256", StringComparison.Ordinal)).Split('/')[^1];
        var index = System.Text.Encoding.UTF8.GetBytes($$$"""
            {"schemaVersion": 2, "manifests": [
              {"digest": "{{{Digests.Of("attestation")}}}", "platform": {"os": "unknown", "architecture": "unknown"}},
              {"digest": "{{{Digests.Of("windows")}}}", "platform": {"os": "windows", "architecture": "amd64"}},
              {"digest": "{{{manifest}}}", "platform": {"os": "linux", "architecture": "{{{MachineFacts.ThisArchitecture}}}"}}]}
            """);
        _registry.Routes[manifests + "latest"] = _registry.Routes[manifests + Digests.Of(index)] = Sending(index);
    }

    private RequestDelegate LikeDockerHub(string path, RequestDelegate content)
    {
        const string Signature = "?verify=17-a%2Bb%2Fc%3D&Key-Pair-Id=K~1";
        _other.Routes[path] = http =>
            (http.Request.QueryString.Value == Signature && http.Request.Headers.Authorization.Count == 0 ? content : Sending([]))(http);
        return http =>
        {
            if (http.Request.Headers.Authorization != "Bearer abc")
            {
                (http.Response.StatusCode, http.Response.Headers.WWWAuthenticate) = (401,
                    $"Bearer realm=\"http://{_other.Address}/token\","
                    + "service=\"registry.docker.io\",scope=\"repository:library/nginx:pull\"");
            }
            else if (path.Contains("/blobs/", StringComparison.Ordinal))
                http.Response.Redirect($"http://{_other.Address}{path}{Signature}", permanent: false, preserveMethod: true);
            else return content(http);
            return Task.CompletedTask;
        };
    }
}
