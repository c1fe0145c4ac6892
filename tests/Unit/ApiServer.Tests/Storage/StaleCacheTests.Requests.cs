using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging.Abstractions;
using MiniKube.ApiServer.Tests.Fakes;
using MiniKube.ControlPlane.ApiServer.Composition;
using MiniKube.ControlPlane.ApiServer.FlowControl;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.Machinery.Hosting.Options;
using Mvccpb;

namespace MiniKube.ApiServer.Tests.Storage;

public sealed partial class StaleCacheTests
{
    [Theory]
    [InlineData("list", "?limit=1", 1)]
    [InlineData("list", "?limit=1&resourceVersion=0", 3)]
    [InlineData("list", "?limit=1&labelSelector=a", 3)]
    [InlineData("list", "?limit=500&fieldSelector=metadata.name%3Dc100", 1)]
    [InlineData("list", "?limit=500&fieldSelector=metadata.name!%3Dc100", 3)]
    [InlineData("list", "?resourceVersion=1&resourceVersionMatch=Exact&fieldSelector=metadata.name%3Dc100", 3)]
    [InlineData("list", "?continue=x&fieldSelector=metadata.name%3Dc100", 3)]
    [InlineData("watch", "?resourceVersion=1", 1)]
    [InlineData("watch", "?limit=1", 3)]
    [InlineData("watch", "?resourceVersion=00", 3)]
    [InlineData("watch", "?resourceVersion=1&sendInitialEvents=true", 3)]
    public void A_read_needs_seats_for_all_objects_that_it_may_look_at(string verb, string query, int seats)
    {
        for (int i = 100; i < 350; i++)
            Cache.Receive([Change(Event.Types.EventType.Put, $"c{i}", i, $$"""{"metadata":{"namespace":"default","name":"c{{i}}"} }""")]);
        var http = new DefaultHttpContext { Request = { QueryString = new QueryString(query) } };

        Assert.Equal(seats, new RequestCosts(_storage.Caches).SeatsOf(http.Request, Context(verb, "", dryRun: false), []));
    }

    [Fact]
    public async Task A_watch_in_the_path_is_validated_as_a_watch() =>
        Assert.Equal(422, await StatusAsync(new(), "/api/v1/watch/configmaps",
            "?resourceVersion=0&resourceVersionMatch=NotOlderThan&timeoutSeconds=1", token: "admin"));

    [Theory]
    [InlineData(null, "/livez", 200)]
    [InlineData(null, "/readyz", 403)]
    [InlineData("ann", "/livez", 200)]
    [InlineData("ann", "/readyz", 403)]
    [InlineData("admin", "/readyz", 200)]
    public async Task Health_needs_permission_unless_its_path_is_always_allowed(string? token, string path, int code)
    {
        var options = new ApiServerOptions
        {
            Authentication = new() { AnonymousAuth = token is null },
            Authorization = new() { Modes = ["AlwaysDeny"], AlwaysAllowPaths = ["/livez"] },
        };

        Assert.Equal(code, await StatusAsync(options, path, token: token));
    }

    [Fact]
    public Task A_negative_number_of_requests_is_refused() =>
        Assert.ThrowsAsync<ConfigurationException>(() => StatusAsync(new() { MaxMutatingRequestsInFlight = -1 }, "/livez"));

    [Theory]
    [InlineData("/version")]
    [InlineData("/version/")]
    public async Task The_version_is_open_by_default(string path) =>
        Assert.Equal(200, await StatusAsync(new() { Authorization = new() { Modes = ["AlwaysDeny"] } }, path, token: "ann"));

    [Theory]
    [InlineData("admin", 200, true)]
    [InlineData("ann", 403, false)]
    public async Task A_request_for_the_version_is_classified_if_it_may_impersonate(string token, int code, bool isClassified)
    {
        var response = await GetPathAsync(new() { Authorization = new() { Modes = ["AlwaysDeny"] } }, "/version", "", token, "bob");

        Assert.Equal((code, isClassified), (response.StatusCode, response.Headers.ContainsKey("X-Kubernetes-PF-FlowSchema-UID")));
    }

    private async Task<int> StatusAsync(ApiServerOptions options, string path, string query = "", string? token = null) =>
        (await GetPathAsync(options, path, query, token)).StatusCode;

    private async Task<HttpResponse> GetPathAsync(ApiServerOptions options, string path, string query, string? token, string? asUser = null)
    {
        using var files = new TestFiles();
        string tokens = files.Write("tokens.csv", "admin,admin,1,system:masters\nann,ann,2\n");
        options = options with { Authentication = options.Authentication with { TokenAuthFile = tokens } };
        var services = ServerServices.Build(options, _storage, new ServerLifetime(), TimeProvider.System, NullLoggerFactory.Instance);
        var http = new DefaultHttpContext { Request = { Method = "GET", Path = path, QueryString = new QueryString(query) } };
        if (token is not null)
            http.Request.Headers.Authorization = $"Bearer {token}";
        if (asUser is not null)
            http.Request.Headers["Impersonate-User"] = asUser;
        await RequestParts.Pipeline(options, _storage, services, new(), new(), new(TimeProvider.System), NullLoggerFactory.Instance)
            .InvokeAsync(http);
        return http.Response;
    }
}
