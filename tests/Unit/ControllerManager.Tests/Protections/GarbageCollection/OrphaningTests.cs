using System.Collections.Concurrent;
using System.Net;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;
using MiniKube.ControllerManager.Tests.World;
using MiniKube.ControlPlane.ControllerManager.Controllers.GarbageCollection;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Client.Informers;
using MiniKube.Machinery.Client.Rest;
using MiniKube.Machinery.Controllers;
using MiniKube.Machinery.Controllers.Ownership;
using MiniKube.Machinery.Hosting.Metrics;

namespace MiniKube.ControllerManager.Tests.Protections.GarbageCollection;

/// <summary>An owner is not released before its dependent has lost its reference, whatever webhooks do.</summary>
public sealed class OrphaningTests
{
    private const string SecretsOfNamespace = "/api/v1/namespaces/default/secrets";
    private readonly InMemoryApi _api = new();

    [Fact]
    public async Task A_refusal_with_404_is_tried_again()
    {
        const string Refusal = """{"kind":"Status","code":404,"message":"admission webhook \"a\" denied the request: no"}""";
        var patches = 0;
        await OrphanAsync(request => request.Method == HttpMethod.Patch && Interlocked.Increment(ref patches) == 1
            ? new HttpResponseMessage(HttpStatusCode.NotFound) { Content = new StringContent(Refusal) }
            : null);
    }

    [Fact]
    public async Task A_patch_that_leaves_the_reference_is_tried_again()
    {
        var patches = 0;
        await OrphanAsync(request => request.Method == HttpMethod.Patch && Interlocked.Increment(ref patches) == 1
            ? new HttpResponseMessage(HttpStatusCode.OK) { Content = new StringContent(_api.All("secrets")[0].ToJsonString()) }
            : null);
    }

    [Fact]
    public async Task A_dependent_is_seen_before_it_has_been_converted() => await OrphanAsync(request =>
    {
        var url = request.RequestUri!;
        var isConverted = url.Segments[^1] == "secrets" && !url.Query.Contains("skipConversion=true", StringComparison.Ordinal);
        return isConverted ? Nothing(request) : null;
    });

    [Fact]
    public async Task A_dependent_is_read_without_a_conversion()
    {
        var conversions = 0;
        await OrphanAsync(request =>
        {
            if (request.Method == HttpMethod.Get && !request.RequestUri!.Query.Contains("skipConversion=true", StringComparison.Ordinal))
                Interlocked.Increment(ref conversions);
            return null;
        });
        Assert.Equal(0, conversions);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(2)]
    public async Task A_dependent_whose_watch_lags_is_found_in_a_list(int failures) =>
        await OrphanAsync(request => request.RequestUri!.AbsolutePath switch
        {
            "/api/v1/secrets" => Nothing(request),
            SecretsOfNamespace when Interlocked.Decrement(ref failures) >= 0 => new HttpResponseMessage(HttpStatusCode.InternalServerError),
            _ => null,
        });

    /// <summary>Only the first list shows the dependents. A released owner can cause another search until its watch reports that.</summary>
    [Fact]
    public async Task One_search_serves_all_waiting_owners_of_a_namespace()
    {
        var lists = 0;
        await OrphanAsync(request => request.RequestUri!.AbsolutePath switch
        {
            "/api/v1/secrets" => Nothing(request),
            SecretsOfNamespace when Interlocked.Increment(ref lists) > 1 => Nothing(request),
            _ => null,
        }, owners: 3);
    }

    [Fact]
    public async Task A_search_does_not_share_the_rate_limit_of_the_monitors()
    {
        var clients = new ConcurrentDictionary<string, string>(StringComparer.Ordinal);
        await OrphanAsync(request =>
        {
            clients[request.RequestUri!.AbsolutePath] = request.Headers.UserAgent.ToString();
            return null;
        });
        Assert.NotEqual(clients["/api/v1/secrets"], clients[SecretsOfNamespace]);
    }

    [Fact]
    public async Task A_search_may_send_more_requests_than_a_controller() =>
        await OrphanAsync(_ => null, searchLimit: new() { Qps = 1, Burst = 10, TimeProvider = new FakeTimeProvider() });

    /// <summary>An empty list, or a watch without events.</summary>
    private static HttpResponseMessage Nothing(HttpRequestMessage request) => new(HttpStatusCode.OK)
    {
        Content = new StringContent(request.RequestUri!.Query.Contains("watch", StringComparison.Ordinal) ? "" : """{"items":[]}"""),
    };

    /// <param name="answer">Gets the requests for Secrets. Null passes one on.</param>
    private async Task OrphanAsync(Func<HttpRequestMessage, HttpResponseMessage?> answer, int owners = 1,
        KubeClientOptions? searchLimit = null)
    {
        await using var client = _api.Client("test");
        for (var i = 0; i < owners; i++)
        {
            var metadata = new ObjectMeta { Namespace = "default", Name = $"a{i}" };
            var owner = await client.Resource<ConfigMap>().CreateAsync(
                new ConfigMap { Metadata = metadata with { Finalizers = ["orphan"] } }, default);
            await client.Resource<Secret>().CreateAsync(
                new Secret { Metadata = metadata with { OwnerReferences = [ControllerReference.To(owner)] } }, default);
            await client.Resource<ConfigMap>().DeleteAsync("default", owner.Name, null, default);
        }

        var (logs, time) = (NullLoggerFactory.Instance, TimeProvider.System);
        using var server = new Secrets(_api, answer);
        await using var context = new ControllerContext(new InformerFactory(client, logs, time), Connect, new MetricRegistry(), time, logs);
        using var stop = new CancellationTokenSource();
        var running = context.RunAsync([new ControllerEntry("garbage-collector", Composed.Collector)], stop.Token);
        try
        {
            await _api.UntilAsync(() => _api.All("configmaps").Count == 0, "the deletion of the owner");
        }
        finally
        {
            await stop.CancelAsync();
            await running;
        }

        var secrets = await client.Resource<Secret>().ListAsync("default", null, default);
        Assert.Equal(owners, secrets.Items.Count(s => s.Metadata!.OwnerReferences is null or []));

        KubeClient Connect(string name) => name == "garbage-collector-orphaning" && searchLimit is not null
            ? KubeClient.FromConfig(client.Config, searchLimit with { Handler = server })
            : InMemoryApi.Client(name, server);
    }

    private sealed class Secrets(InMemoryApi api, Func<HttpRequestMessage, HttpResponseMessage?> answer) : DelegatingHandler(api)
    {
        protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken) =>
            (request.RequestUri!.AbsolutePath.Contains("/secrets", StringComparison.Ordinal) ? answer(request) : null)
                ?? await base.SendAsync(request, cancellationToken);
    }
}
