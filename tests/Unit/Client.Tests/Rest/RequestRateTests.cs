using System.Net;
using Microsoft.Extensions.Time.Testing;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Client.Rest;

namespace MiniKube.Client.Tests.Rest;

public sealed class RequestRateTests
{
    [Fact]
    public async Task Neither_watches_nor_requests_that_were_given_up_count()
    {
        var time = new FakeTimeProvider();
        await using var client = KubeClient.FromConfig(new ClientConfig { Server = new Uri("http://cluster") },
            new KubeClientOptions { Handler = new Empty(), Qps = 1, Burst = 1, TimeProvider = time });
        using var patience = new CancellationTokenSource(TimeSpan.FromMinutes(1));
        Task SendAsync(CancellationToken stop) => client.Raw.SendAsync(HttpMethod.Get, "/api", default, null, null, stop);
        await SendAsync(patience.Token);

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => SendAsync(new CancellationToken(canceled: true)));
        Assert.Empty(await client.Resource<Pod>().WatchAsync(null, new ListOptions(), patience.Token).ToListAsync(patience.Token));

        var next = SendAsync(patience.Token);
        Assert.False(next.IsCompleted);
        time.Advance(TimeSpan.FromSeconds(1));
        await next;
    }

    [Fact]
    public async Task The_wait_does_not_count_toward_the_timeout()
    {
        var time = new FakeTimeProvider();
        await using var client = KubeClient.FromConfig(new ClientConfig { Server = new Uri("http://cluster") },
            new KubeClientOptions { Handler = new Empty(), Qps = 0.025, Burst = 1, TimeProvider = time });
        await client.Raw.SendAsync(HttpMethod.Get, "/api", default, null, null, default);

        var next = client.Raw.SendAsync(HttpMethod.Get, "/api", default, null, null, default);
        time.Advance(TimeSpan.FromSeconds(41));

        Assert.True((await next).IsSuccess);
    }

    private sealed class Empty : HttpMessageHandler
    {
        protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken) =>
            Task.FromResult(new HttpResponseMessage(HttpStatusCode.OK));
    }
}
