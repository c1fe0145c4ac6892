using System.Net;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;
using MiniKube.ControllerManager.Tests.World;
using MiniKube.ControlPlane.ControllerManager.Controllers.GarbageCollection;
using MiniKube.ControlPlane.ControllerManager.Controllers.Monitoring;
using MiniKube.ControlPlane.ControllerManager.Protections.GarbageCollection;
using MiniKube.Machinery.Api.Catalogue;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Client.Rest;

namespace MiniKube.ControllerManager.Tests.Protections.GarbageCollection;

public sealed class DependentSearchTests
{
    private const string Group = "example.com";
    private readonly FakeTimeProvider _time = new();
    private readonly OwnershipGraph _graph = new();

    [Fact]
    public async Task Large_objects_do_not_hide_a_dependent()
    {
        var large = $$"""{"metadata":{"uid":"large","finalizers":[{{string.Join(',', Enumerable.Repeat("\"a/a\"", 160_000))}}]} }""";
        const string Dependent = """{"metadata":{"uid":"u","ownerReferences":[{"name":"owner","uid":"owner"}]}}""";
        var found = await SearchAsync(_ => HttpStatusCode.OK, string.Join(',', Enumerable.Repeat(large, 12).Append(Dependent)));
        Assert.Empty(found.Unlisted);
        Assert.Equal([Group], found.Unreported);
    }

    [Theory]
    [InlineData(HttpStatusCode.Forbidden, HttpStatusCode.OK, true)]
    [InlineData(HttpStatusCode.OK, HttpStatusCode.NotFound, true)]
    [InlineData(HttpStatusCode.MethodNotAllowed, HttpStatusCode.MethodNotAllowed, true)]
    [InlineData(HttpStatusCode.Forbidden, HttpStatusCode.NotFound, false)]
    [InlineData(HttpStatusCode.OK, HttpStatusCode.InternalServerError, false)]
    public async Task A_resource_may_refuse_lists_if_its_server_is_up(HttpStatusCode first, HttpStatusCode second, bool isListed)
    {
        var found = await SearchAsync(name => name == "first" ? first : second);
        Assert.Equal(isListed, found.Unlisted.Count == 0);
    }

    [Theory]
    [InlineData(10, true)]
    [InlineData(20, false)]
    public async Task Each_resource_has_its_own_timeout(int seconds, bool isListed)
    {
        var found = await SearchAsync(_ =>
        {
            _time.Advance(TimeSpan.FromSeconds(seconds));
            return HttpStatusCode.OK;
        });
        Assert.Equal(isListed, found.Unlisted.Count == 0);
    }

    [Fact]
    public async Task No_result_is_kept_for_an_owner_that_is_deleted_during_the_search() => Assert.Null(await SearchAsync(_ =>
    {
        _graph.Remove(BuiltInResources.Of<ConfigMap>().GroupResource, "owner");
        return HttpStatusCode.OK;
    }));

    [Fact]
    public void Failures_that_are_far_apart_are_not_one_outage()
    {
        var failures = new FailureStreak(_time);
        failures.Fail();
        _time.Advance(TimeSpan.FromMinutes(10));
        failures.Fail();
        Assert.Equal(TimeSpan.Zero, failures.Duration);
    }

    /// <param name="answer">Gets the name of each resource that the search lists.</param>
    private async Task<SearchResult> SearchAsync(Func<string, HttpStatusCode> answer, string items = """{"metadata":{"uid":"u"}}""")
    {
        await using var client = InMemoryApi.Client("test", new Server(answer, items));
        using var stop = new CancellationTokenSource(TimeSpan.FromMinutes(1));
        var groups = Composed.MonitorGuard(_time);
        var monitors = new ResourceMonitors(client, groups, _ => { }, (_, _) => { }, (_, _) => { }, _ => Task.CompletedTask, _time,
            NullLogger.Instance);
        var monitoring = monitors.RunAsync(stop.Token);
        await monitors.Synced.WaitAsync(stop.Token);

        var finished = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        foreach (var uid in (string[])["owner", "other"])
        {
            _graph.Upsert(new PartialObject(BuiltInResources.Of<ConfigMap>(),
                new() { Namespace = "default", Name = uid, Uid = uid, DeletionTimestamp = _time.GetUtcNow(), Finalizers = ["orphan"] }));
        }

        var search = new DependentSearch(client, monitors, groups, _graph, _ => finished.TrySetResult(), _time, NullLogger.Instance);
        var searching = search.RunAsync(stop.Token);
        search.Request(_graph.Find("owner")!, TimeSpan.Zero);
        await finished.Task.WaitAsync(stop.Token);
        await stop.CancelAsync();
        await Task.WhenAll(monitoring, searching);
        return search.ResultFor("owner")!;
    }

    /// <summary>Serves an aggregated group with two resources.</summary>
    private sealed class Server(Func<string, HttpStatusCode> answer, string searched) : HttpMessageHandler
    {
        private const string Groups = """
            {"items":[{"metadata":{"name":"example.com"},"versions":[{"version":"v1","resources":[
              {"resource":"first","scope":"Namespaced","responseKind":{"kind":"First"},"verbs":["list","watch","delete"]},
              {"resource":"second","scope":"Namespaced","responseKind":{"kind":"Second"},"verbs":["list","watch","delete"]}]}]}]}
            """;

        protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            var url = request.RequestUri!;
            if (url.Query.Contains("watch", StringComparison.Ordinal)) await Task.Delay(Timeout.Infinite, cancellationToken);
            var isSearch = url.Segments.Contains("namespaces/");
            var code = isSearch ? answer(url.Segments[^1]) : HttpStatusCode.OK;
            cancellationToken.ThrowIfCancellationRequested();
            var body = url.Segments[^1] switch
            {
                "api" => "{}",
                "apis" => Groups,
                "apiservices" => """{"items":[{"spec":{"group":"example.com","service":{}}}]}""",
                _ => code == HttpStatusCode.OK ? $$"""{"items":[{{(isSearch ? searched : "")}}]}""" : "",
            };
            return new HttpResponseMessage(code) { Content = new StringContent(body) };
        }
    }
}
