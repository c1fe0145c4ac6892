using System.Net;
using System.Text.Json;
using Microsoft.Extensions.Time.Testing;
using MiniKube.ControlPlane.ControllerManager.Controllers.PodAutoscaling;
using MiniKube.Machinery.Api.Catalogue;
using MiniKube.Machinery.Api.Types.Autoscaling;
using MiniKube.Machinery.Client.Discovery;
using MiniKube.Machinery.Client.Rest;

namespace MiniKube.ControllerManager.Tests.Controllers.PodAutoscaling;

/// <summary>A response with too many or too long values is refused before it is decoded.</summary>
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

    [Theory]
    [InlineData("continue")]
    [InlineData("resourceVersion")]
    public async Task What_is_sent_back_to_the_server_is_limited(string member)
    {
        await using var client = Client($$"""{"metadata":{"{{member}}":"{{new string('1', 17 * 1024)}}"},"items":[]}""", HttpStatusCode.OK);
        await Assert.ThrowsAsync<JsonException>(() => client.Metadata(Things).ListAsync(null, null, default));
        if (member == "resourceVersion")
            await Assert.ThrowsAsync<JsonException>(() => client.Metadata(Things).GetAsync("default", "a", default));
    }

    [Theory]
    [InlineData(HttpStatusCode.OK, """{"status":{"selector":"a=b#"}}""")]
    [InlineData(HttpStatusCode.OK, """{"items":[{"value":"#"}]}""")]
    [InlineData(HttpStatusCode.OK, """{"items":[{"#":1}]}""")]
    [InlineData(HttpStatusCode.OK, """{"items":t#}""")]
    [InlineData(HttpStatusCode.BadRequest, """{"kind":"Status","message":"#"}""")]
    public async Task Long_text_in_scales_metrics_and_their_errors_is_refused(HttpStatusCode code, string body)
    {
        await using var client = Client(body.Replace("#", new string('x', 33 * 1024), StringComparison.Ordinal), code);
        var (scales, metrics) = (new ScaleClient(client, new FakeTimeProvider()), new MetricsReader(client));
        await Assert.ThrowsAsync<HttpRequestException>(() => scales.GetAsync("default", Target, default));
        await Assert.ThrowsAsync<HttpRequestException>(() => scales.UpdateAsync("default", Target, new Scale(), 1, default));
        await Assert.ThrowsAsync<HttpRequestException>(() => metrics.ResourceAsync("default", "cpu", null, "a=b", default));
    }

    [Fact]
    public async Task Many_short_values_are_accepted_as_metrics_but_not_as_a_scale()
    {
        var items = Enumerable.Repeat("""{"value":"1", "timestamp":"2000-01-01T00:00:00Z", "windowSeconds":60}""", 10_000);
        await using var client = Client($$"""{"items":[{{string.Join(", ", items)}}]}""", HttpStatusCode.OK);
        Assert.Equal(10_000_000d, await new MetricsReader(client).ExternalAsync("default", new MetricIdentifier { Name = "m" }, default));
        var scales = new ScaleClient(client, new FakeTimeProvider());
        var refused = await Assert.ThrowsAsync<HttpRequestException>(() => scales.GetAsync("default", Target, default));
        Assert.Equal(HttpRequestError.ConfigurationLimitExceeded, refused.HttpRequestError);
    }

    internal static KubeClient Client(string body, HttpStatusCode code) => KubeClient.FromConfig(
        new ClientConfig { Server = new Uri("http://cluster") }, new KubeClientOptions { Handler = new FixedResponse(body, code) });

    private static KubeClient Client(int values) => KubeClient.FromConfig(new ClientConfig { Server = new Uri("http://cluster") },
        new KubeClientOptions { Handler = new Server(values), MaxResponseValues = Limit });

    private sealed class FixedResponse(string body, HttpStatusCode code) : HttpMessageHandler
    {
        protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken) =>
            Task.FromResult(new HttpResponseMessage(code) { Content = new StringContent(body) });
    }

    private sealed class Server(int values) : HttpMessageHandler
    {
        protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            var items = string.Join(',', Enumerable.Repeat("{}", values - 3));
            return Task.FromResult(new HttpResponseMessage { Content = new StringContent($$"""{"metadata":{"unknown":[{{items}}]} }""") });
        }
    }
}
