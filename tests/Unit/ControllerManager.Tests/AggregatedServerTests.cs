using System.Net;
using System.Text;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;
using MiniKube.ControlPlane.ControllerManager.Controllers.GarbageCollection;
using MiniKube.ControlPlane.ControllerManager.Controllers.Namespaces;
using MiniKube.ControlPlane.ControllerManager.Controllers.ResourceQuotas;
using MiniKube.Controllers.Tests.World;
using MiniKube.Machinery.Api.Catalogue;
using MiniKube.Machinery.Client.Rest;

namespace MiniKube.ControllerManager.Tests;

/// <summary>An aggregated API server cannot fill the memory of the controller manager.</summary>
public sealed class AggregatedServerTests
{
    private const int Many = 100_000;
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(2);
    private static readonly ResourceType Things = new() { Group = "example.com", Version = "v1", Kind = "Thing", Plural = "things" };

    [Theory]
    [InlineData("""{"metadata":{"uid":"#"}}""", false, 0)]
    [InlineData("""{"metadata":{"uid":"\ud800"}}""", false, 0)] // cannot be decoded
    [InlineData("""{"type":"ADDED","object":{"metadata":{"uid":"#"}}}""", true, 100)]
    public async Task A_monitor_pauses_at_the_limit_and_reports_no_deletions(string item, bool inWatch, int expected)
    {
        var items = Enumerable.Range(10_000, 200).Select(i => item.Replace("#", $"{i}", StringComparison.Ordinal));
        await using var client = InMemoryApi.Client("test", new Server(inWatch ? List([]) : List(items), string.Join('\n', items)));
        var (limits, seen, gone) = (new GroupLimits(new MetadataBudget(61_000), new MetadataBudget(61_000)), 0, 0);
        var monitor = new ResourceMonitor(client, Things, limits, [], _ => seen++, _ => gone++, new FakeTimeProvider(),
            NullLogger.Instance, default);
        using var late = new CancellationTokenSource(Patience);
        while (!monitor.IsPaused) await Task.Delay(1, late.Token);
        await monitor.Synced;
        await monitor.StopAsync();
        Assert.Equal((expected, 0), (seen, gone));
        limits.Held.Take(61_000);
        limits.Arriving.Take(61_000);
    }

    [Fact]
    public async Task Quotas_do_not_count_too_many_objects_and_namespaces_delete_them_in_parts()
    {
        await using var client = InMemoryApi.Client("test",
            new Server(List(Enumerable.Range(0, 2 * Many).Select(i => $$$"""{"metadata":{"uid":"{{{i}}}"}}""")), ""));
        using var stop = new CancellationTokenSource(Patience);
        var counts = new ObjectCounts(client, _ => { }, new FakeTimeProvider(), NullLogger.Instance);
        Assert.Null(await counts.CountAsync("things.example.com", "default", stop.Token));
        var content = await new NamespaceContentDeleter(client).DeleteAsync("default", stop.Token);
        Assert.InRange(Assert.Single(content.Remaining).Value, 1, 3 * Many / 2);
        await stop.CancelAsync();
    }

    [Fact]
    public async Task A_response_that_is_read_as_a_whole_is_limited()
    {
        await using var client = KubeClient.FromConfig(new ClientConfig { Server = new Uri("http://cluster") },
            new KubeClientOptions { Handler = new Server(List(["{}"]), ""), MaxResponseBytes = 10 });
        await Assert.ThrowsAsync<HttpRequestException>(() => client.Metadata(Things).GetAsync(null, "a", default));
    }

    private static string List(IEnumerable<string> items) => $$"""{"items":[{{string.Join(',', items)}}]}""";

    private sealed class Server(string list, string watch) : HttpMessageHandler
    {
        private const string Groups = """
            {"items":[{"metadata":{"name":"example.com"},"versions":[{"version":"v1","resources":[
              {"resource":"things","scope":"Namespaced","verbs":["list","watch","delete","deletecollection"]}]}]}]}
            """;

        protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken) =>
            Task.FromResult(new HttpResponseMessage(HttpStatusCode.OK)
            {
                Content = new StringContent(request.RequestUri!.AbsolutePath switch
                {
                    "/api" => "{}",
                    "/apis" => Groups,
                    "/apis/apiregistration.k8s.io/v1/apiservices" => List(["""{"spec":{"group":"example.com","service":{}}}"""]),
                    _ => request.RequestUri.Query.Contains("watch", StringComparison.Ordinal) ? watch : list,
                }, Encoding.UTF8),
            });
    }
}
