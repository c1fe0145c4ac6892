using MiniKube.ApiServer.Tests.Fakes;

namespace MiniKube.ApiServer.Tests.Backends;

// Authorization and fairness of proxied requests.
public sealed partial class PodProxyTests
{
    [Theory]
    [InlineData("POST", "SPDY/3.1")]
    [InlineData("DELETE", "websocket")]
    public async Task An_upgrade_keeps_the_method_that_was_authorized(string method, string protocol)
    {
        await using LoopbackServer front = await FrontAsync(_ => true);
        using var request = new HttpRequestMessage(HttpMethod.Parse(method), new Uri(front.Address, Prefix + "/method"));
        request.Headers.Connection.Add("Upgrade");
        request.Headers.Add("Upgrade", protocol);
        using HttpResponseMessage answer = await _client.SendAsync(request);
        Assert.Equal(method, await answer.Content.ReadAsStringAsync());
    }

    [Fact]
    public async Task A_response_waits_for_a_turn_of_its_user()
    {
        await using LoopbackServer front = await FrontAsync(_ => true);
        Task<string> late;
        using (await _turns.EnterAsync("waiting", default))
        {
            late = GetAsync(front, Prefix + "/?user=waiting");
            for (int i = 0; i < 10; i++)
                Assert.StartsWith("GET /", await GetAsync(front, Prefix + "/?user=other"), StringComparison.Ordinal);
            Assert.False(late.IsCompleted);
        }
        Assert.StartsWith("GET /", await late, StringComparison.Ordinal);
    }
}
