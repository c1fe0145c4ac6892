using Microsoft.AspNetCore.Http;

namespace MiniKube.ApiServer.Tests.Aggregation;

public sealed partial class AggregatedRequestsTests
{
    /// <summary>The port at which the proxy reaches a server.</summary>
    private Func<Uri, int> _portOf = server => server.Port;

    [Fact]
    public async Task A_response_is_forwarded_through_a_slow_link()
    {
        var body = new string('x', 200_000);
        SlowLink link = null!;
        _portOf = server => (link = SlowLink.To(server)).Port;

        var answer = await AskAsync(http => http.Response.WriteAsync(body, http.RequestAborted));
        await link.DisposeAsync();

        Assert.Equal((200, body), (answer.Code, answer.Body));
        Assert.NotEqual(0, link.SplitReplies);
    }
}
