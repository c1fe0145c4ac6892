using System.Text.Json;
using Microsoft.Extensions.Time.Testing;
using MiniKube.ControlPlane.ControllerManager.Controllers.PodAutoscaling;
using MiniKube.Machinery.Api.Catalogue;
using MiniKube.Machinery.Api.Types.Autoscaling;
using MiniKube.Machinery.Client.Discovery;
using MiniKube.Machinery.Client.Rest;

namespace MiniKube.ControllerManager.Tests;

/// <summary>A response with too many values is refused before it is decoded.</summary>
public sealed class LargeResponseTests
{
    private const int Limit = 2000;
    private static readonly ResourceType Things = new() { Group = "example.com", Version = "v1", Kind = "Thing", Plural = "things" };
    private static readonly ScaleTargetReference Target = new() { ApiVersion = "apps/v1", Kind = "Deployment", Name = "a" };

    [Fact]
    public async Task Scales_and_metrics_are_limited()
    {
        await using var client = Client(values: Limit + 1);
        var (scales, metrics) = (new ScaleClient(client, new FakeTimeProvider()), new MetricsReader(client));
        var metric = new MetricIdentifier { Name = "m" };
        await Assert.ThrowsAsync<HttpRequestException>(() => scales.GetAsync("default", Target, default));
        await Assert.ThrowsAsync<HttpRequestException>(() => metrics.ResourceAsync("default", "cpu", null, "a=b", default));
        await Assert.ThrowsAsync<HttpRequestException>(() => metrics.PodsAsync("default", metric, "a=b", default));
        await Assert.ThrowsAsync<HttpRequestException>(() => metrics.ExternalAsync("default", metric, default));
    }

    [Fact]
    public async Task A_response_at_the_limit_is_decoded()
    {
        await using var client = Client(values: Limit);
        Assert.NotNull((await new ScaleClient(client, new FakeTimeProvider()).GetAsync("default", Target, default)).Metadata);
    }

    [Fact]
    public async Task Discovery_can_have_more_values()
    {
        await using var client = Client(values: Limit + 1);
        Assert.Empty((await new ApiDiscovery(client).ReadAsync(default)).Failed);
    }

    [Fact]
    public async Task The_metadata_of_a_list_is_limited()
    {
        await using var client = Client(values: Limit);
        await Assert.ThrowsAsync<JsonException>(() => client.Metadata(Things).ListAsync(null, null, default));
    }

    private static KubeClient Client(int values) => KubeClient.FromConfig(new ClientConfig { Server = new Uri("http://cluster") },
        new KubeClientOptions { Handler = new Server(values), MaxResponseValues = Limit });

    private sealed class Server(int values) : HttpMessageHandler
    {
        protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            var items = string.Join(',', Enumerable.Repeat("{}", values - 3));
            return Task.FromResult(new HttpResponseMessage { Content = new StringContent($$"""{"metadata":{"unknown":[{{items}}]} }""") });
        }
    }
}
