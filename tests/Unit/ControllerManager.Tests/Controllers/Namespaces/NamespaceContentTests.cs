using System.Net;
using MiniKube.ControlPlane.ControllerManager.Controllers.Namespaces;
using MiniKube.ControlPlane.ControllerManager.Protections;

namespace MiniKube.ControllerManager.Tests.Controllers.Namespaces;

/// <summary>A resource whose server gives bad answers keeps a namespace, but does not stop the deletion of the other resources.</summary>
public sealed class NamespaceContentTests
{
    [Theory]
    [InlineData("<html>")]
    [InlineData("""{"items":[""")]
    [InlineData("""{"items":[{"metadata":{"uid":"without a name"}}]}""")]
    [InlineData("""{"items":[{"metadata":{"name":"a","finalizers":["\ud800"]}}]}""")] // cannot be decoded
    [InlineData(null)] // the connection breaks
    public async Task A_bad_list_is_reported_and_the_next_resource_is_deleted(string? list)
    {
        using var server = new Server(HttpStatusCode.OK, list);
        Assert.Contains("things.example.com", await MessageAsync(server), StringComparison.Ordinal);
        Assert.True(server.HasDeletedOther);
    }

    [Fact]
    public async Task After_a_timeout_only_the_rest_of_that_group_version_is_skipped()
    {
        using var server = new Server(HttpStatusCode.OK, null) { Cause = new TimeoutException() };
        Assert.Contains("things.example.com", await MessageAsync(server), StringComparison.Ordinal);
        Assert.False(server.HasDeletedOther);
        Assert.True(server.HasListedPools);
    }

    [Fact]
    public async Task After_a_deletion_times_out_the_next_resource_is_deleted()
    {
        using var server = new Server(HttpStatusCode.OK, """{"items":[{"metadata":{"name":"stuck"}}]}""");
        Assert.Contains("things.example.com", await MessageAsync(server), StringComparison.Ordinal);
        Assert.True(server.HasDeletedOther);
    }

    [Theory]
    [InlineData(HttpStatusCode.NotFound, "things", "renamed", true)]
    [InlineData(HttpStatusCode.NotFound, "v1", "v1", false)]
    [InlineData(HttpStatusCode.NotFound, "v1", "v2", false)]
    [InlineData(HttpStatusCode.NotFound, "v1", "v1\",\"freshness\":\"Stale", false)]
    [InlineData(HttpStatusCode.MethodNotAllowed, "v1", "v1", true)]
    [InlineData(HttpStatusCode.MethodNotAllowed, "v1", "v2", false)]
    public async Task A_resource_that_is_not_found_keeps_the_namespace_unless_it_was_removed(HttpStatusCode code, string before,
        string after, bool isGone)
    {
        using var server = new Server(code, "404 page not found") { Change = ($"\"{before}\"", $"\"{after}\"") };
        await using var client = InMemoryApi.Client("test", server);
        Assert.Equal(isGone, (await new NamespaceContentDeleter(client, new ContentLimits()).DeleteAsync("shop", default)).IsGone);
    }

    [Fact]
    public async Task A_long_error_is_shortened()
    {
        using var server = new Server(HttpStatusCode.InternalServerError, $$"""{"kind":"Status","message":"{{new string('x', 9000)}}"}""");
        Assert.InRange((await MessageAsync(server)).Length, 1, 2000);
    }

    [Fact]
    public void Many_errors_are_shortened()
    {
        var content = new NamespaceContent { Failures = [.. Enumerable.Repeat(new string('x', 1000), 1000)] };
        Assert.All(NamespaceConditions.For(content, null, Scenario.Now), c => Assert.InRange(c.Message!.Length, 1, 10_000));
    }

    private static async Task<string> MessageAsync(Server server)
    {
        await using var client = InMemoryApi.Client("test", server);
        var content = await new NamespaceContentDeleter(client, new ContentLimits()).DeleteAsync("shop", default);
        Assert.False(content.IsGone);
        return Assert.Single(NamespaceConditions.For(content, null, Scenario.Now), c => c.Status == "True").Message!;
    }

    private sealed class Server(HttpStatusCode code, string? things) : HttpMessageHandler
    {
        private const string Groups = """
            {"items":[{"metadata":{"name":"example.com"},"versions":[{"version":"v1","resources":[
              {"resource":"things","scope":"Namespaced","verbs":["list","delete"]},
              {"resource":"others","scope":"Namespaced","verbs":["list","delete"]}]},
              {"version":"v1beta1","resources":[{"resource":"pools","scope":"Namespaced","verbs":["list","delete"]}]}]}]}
            """;

        public Exception? Cause { get; init; }

        /// <summary>A replacement that is applied to discovery once all resources have been listed.</summary>
        public (string Before, string After) Change { get; init; } = ("v1", "v1");

        public bool HasDeletedOther { get; private set; }

        public bool HasListedPools { get; private set; }

        protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            var name = request.RequestUri!.Segments[^1];
            HasDeletedOther |= request.Method == HttpMethod.Delete && name == "other";
            HasListedPools |= name == "pools";
            var body = name switch
            {
                "apis" => HasListedPools ? Groups.Replace(Change.Before, Change.After, StringComparison.Ordinal) : Groups,
                "things" => things ?? throw new HttpRequestException("the response ended prematurely", Cause),
                "stuck" => throw new HttpRequestException("no response", new TimeoutException()),
                "others" when !HasDeletedOther => """{"items":[{"metadata":{"name":"other"}}]}""",
                _ => "{}",
            };
            return Task.FromResult(
                new HttpResponseMessage(name == "things" ? code : HttpStatusCode.OK) { Content = new StringContent(body) });
        }
    }
}
