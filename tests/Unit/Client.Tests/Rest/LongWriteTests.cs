using System.Net;
using Microsoft.Extensions.Time.Testing;
using MiniKube.Machinery.Client.Rest;

namespace MiniKube.Client.Tests.Rest;

public sealed class LongWriteTests
{
    [Theory]
    [InlineData("POST", 100, true)]
    [InlineData("POST", 200, false)]
    [InlineData("GET", 100, false)]
    public async Task A_write_of_a_controller_waits_for_the_deadline_of_the_server(string method, int seconds, bool isAnswered)
    {
        var time = new FakeTimeProvider();
        using var server = new SlowServer(time, TimeSpan.FromSeconds(seconds));
        var options = new KubeClientOptions { Handler = server, TimeProvider = time }.WithLongWrites();
        await using var client = KubeClient.FromConfig(new ClientConfig { Server = new Uri("https://api.test") }, options);

        var failure = await Record.ExceptionAsync(
            () => client.Raw.SendAsync(HttpMethod.Parse(method), "/api/v1/pods", default, null, null, CancellationToken.None));

        Assert.Equal(isAnswered ? null : typeof(TimeoutException), failure?.GetBaseException().GetType());
    }

    private sealed class SlowServer(FakeTimeProvider time, TimeSpan delay) : HttpMessageHandler
    {
        protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            time.Advance(delay);
            cancellationToken.ThrowIfCancellationRequested();
            return Task.FromResult(new HttpResponseMessage(HttpStatusCode.OK));
        }
    }
}
