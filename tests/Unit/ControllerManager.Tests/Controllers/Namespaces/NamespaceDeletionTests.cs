using MiniKube.ControlPlane.ControllerManager.Controllers.Namespaces;
using MiniKube.ControlPlane.ControllerManager.Protections;
using MiniKube.Machinery.Api.Catalogue;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.ControllerManager.Tests.Controllers.Namespaces;

/// <summary>The order of a pass, and its cost: many namespaces can be deleted at the same time.</summary>
public sealed class NamespaceDeletionTests
{
    private const string Groups = """
        {"items":[{"metadata":{"name":"example.com"},"versions":[{"version":"v1","resources":[
          {"resource":"things","scope":"Namespaced","verbs":["list","delete"]}]}]}]}
        """;

    [Fact]
    public async Task All_objects_are_counted_but_few_names_and_finalizers_are_kept()
    {
        var items = Enumerable.Range(0, 2000).Select(i => $$$"""{"metadata":{"name":"n{{{i}}}","finalizers":["all","f{{{i}}}"]}}""");
        using var server = new Server($$"""{"items":[{{string.Join(',', items)}}]}""");
        await using var client = InMemoryApi.Client("test", server);
        var objects = client.Metadata(BuiltInResources.Of<ConfigMap>());

        var summary = await ContentSummary.ReadAsync(objects, "shop", new ContentLimits(), default);

        Assert.Equal((2000, 2000), (summary.Count, summary.Finalizers["all"]));
        Assert.Equal((ContentLimits.MostNames, ContentLimits.MostFinalizers), (summary.Names.Count, summary.Finalizers.Count));
        Assert.Empty((await objects.Discarding().ListAsync("shop", null, default)).Items);
    }

    [Fact]
    public async Task Passes_share_a_read_of_discovery_that_began_after_them_and_list_terminating_objects_once()
    {
        using var server = new Server("""{"items":[{"metadata":{"name":"a","deletionTimestamp":"2000-01-01T00:00:00Z"}}]}""");
        await using var client = InMemoryApi.Client("test", server);
        var deleter = new NamespaceContentDeleter(client, new ContentLimits());

        var passes = Enumerable.Range(0, 100).Select(i => deleter.DeleteAsync($"n{i}", default)).ToList();
        server.Discovery.SetResult();

        Assert.All(await Task.WhenAll(passes), content => Assert.Equal(1, Assert.Single(content.Remaining).Value));
        Assert.Equal((2, 100), (server.Discoveries, server.Lists));
    }

    [Fact]
    public async Task A_quota_stays_until_the_other_objects_are_gone()
    {
        var api = new InMemoryApi();
        await using var client = api.Client("test");
        var (services, deleter) = (client.Resource<Service>(), new NamespaceContentDeleter(client, new ContentLimits()));
        var metadata = new ObjectMeta { Namespace = "default", Name = "a" };
        await client.Resource<ResourceQuota>().CreateAsync(new() { Metadata = metadata }, default);
        await services.CreateAsync(new() { Metadata = metadata with { Finalizers = ["example.com/keep"] } }, default);

        await deleter.DeleteAsync("default", default);
        Assert.Single(api.All("resourcequotas"));

        var service = await services.GetAsync("default", "a", default);
        await services.UpdateAsync(service with { Metadata = service.Metadata! with { Finalizers = null } }, default);
        Assert.True((await deleter.DeleteAsync("default", default)).IsGone);
        Assert.Empty(api.All("resourcequotas"));
    }

    [Theory]
    [InlineData(-60, 2)]
    [InlineData(10, 2)]
    [InlineData(80, 10)]
    [InlineData(86_400, 20)]
    public void A_namespace_that_is_stuck_is_checked_less_often(int waited, int period) =>
        Assert.Equal(period, NamespaceController.CheckPeriod(TimeSpan.FromSeconds(waited)).TotalSeconds);

    private sealed class Server(string list) : HttpMessageHandler
    {
        private int _lists;

        public TaskCompletionSource Discovery { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public int Discoveries { get; private set; }

        public int Lists => _lists;

        protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            var path = request.RequestUri!.AbsolutePath;
            if (path == "/api") await Discovery.Task;
            else if (path == "/apis") Discoveries++;
            else Interlocked.Increment(ref _lists);
            return new HttpResponseMessage { Content = new StringContent(path switch { "/api" => "{}", "/apis" => Groups, _ => list }) };
        }
    }
}
