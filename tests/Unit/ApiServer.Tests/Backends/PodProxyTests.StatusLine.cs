using System.Text;
using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.Http.Features;
using MiniKube.ApiServer.Tests.Fakes;

namespace MiniKube.ApiServer.Tests.Backends;

public sealed partial class PodProxyTests
{
    [Fact]
    public async Task A_response_passes_although_its_status_line_is_not_ASCII()
    {
        await _backend.DisposeAsync();
        _backend = await LoopbackServer.StartAsync(http => http.Features.GetRequiredFeature<IConnectionSocketFeature>().Socket
            .SendAsync(Encoding.UTF8.GetBytes("HTTP/1.1 200 Très bien\r\nConnection: close\r\nContent-Length: 2\r\n\r\nok")));
        await using LoopbackServer front = await FrontAsync(_ => true);

        Assert.Equal("ok", await GetAsync(front, Prefix + "/x"));
    }
}
