using System.Net;
using Microsoft.Extensions.Logging.Abstractions;
using MiniKube.Controllers.Tests.World;
using MiniKube.ControlPlane.ControllerManager.Controllers.GarbageCollection;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Client.Informers;
using MiniKube.Machinery.Controllers;
using MiniKube.Machinery.Controllers.Ownership;
using MiniKube.Machinery.Hosting.Metrics;

namespace MiniKube.ControllerManager.Tests;

/// <summary>An owner is not released before its dependent has lost its reference, whatever webhooks do.</summary>
public sealed class OrphaningTests
{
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
        if (url.Segments[^1] != "secrets" || url.Query.Contains("skipConversion=true", StringComparison.Ordinal)) return null;
        var notYet = url.Query.Contains("watch", StringComparison.Ordinal) ? "" : """{"items":[]}""";
        return new HttpResponseMessage(HttpStatusCode.OK) { Content = new StringContent(notYet) };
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

    /// <param name="answer">Gets the requests for Secrets. Null passes one on.</param>
    private async Task OrphanAsync(Func<HttpRequestMessage, HttpResponseMessage?> answer)
    {
        await using var client = _api.Client("test");
        var owner = await client.Resource<ConfigMap>().CreateAsync(
            new ConfigMap { Metadata = new() { Namespace = "default", Name = "owner", Finalizers = ["orphan"] } }, default);
        await client.Resource<Secret>().CreateAsync(
            new Secret { Metadata = new() { Namespace = "default", Name = "a", OwnerReferences = [ControllerReference.To(owner)] } },
            default);
        await client.Resource<ConfigMap>().DeleteAsync("default", "owner", null, default);

        var (logs, time) = (NullLoggerFactory.Instance, TimeProvider.System);
        using var server = new Secrets(_api, answer);
        await using var context = new ControllerContext(new InformerFactory(client, logs, time), name => InMemoryApi.Client(name, server),
            new MetricRegistry(), time, logs);
        using var stop = new CancellationTokenSource();
        var running = context.RunAsync([new ControllerEntry("garbage-collector", c => new GarbageCollector(c))], stop.Token);
        try
        {
            await _api.UntilAsync(() => _api.All("configmaps").Count == 0, "the deletion of the owner");
        }
        finally
        {
            await stop.CancelAsync();
            await running;
        }

        Assert.Empty((await client.Resource<Secret>().GetAsync("default", "a", default)).Metadata!.OwnerReferences ?? []);
    }

    private sealed class Secrets(InMemoryApi api, Func<HttpRequestMessage, HttpResponseMessage?> answer) : DelegatingHandler(api)
    {
        protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken) =>
            (request.RequestUri!.AbsolutePath.Contains("/secrets", StringComparison.Ordinal) ? answer(request) : null)
                ?? await base.SendAsync(request, cancellationToken);
    }
}
