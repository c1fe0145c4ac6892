using System.Net;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Client.Rest;

namespace MiniKube.Client.Tests.Rest;

public sealed class LargeStatusTests
{
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Only_a_summary_of_a_large_status_is_kept(bool inWatch)
    {
        var (causes, message) = (string.Join(',', Enumerable.Repeat("{}", 50_000)), new string('x', 100_000));
        var status = $$"""{"details":{"causes":[{{causes}}]},"kind":"Status","message":"{{message}}","reason":"Expired","code":410}""";
        using var server = inWatch
            ? new Server(HttpStatusCode.OK, $$"""{"type":"ERROR","object":{{status}} }""" + "\n")
            : new Server(HttpStatusCode.Gone, status);
        await using var client = KubeClient.FromConfig(new ClientConfig { Server = new Uri("http://cluster") }, new() { Handler = server });
        var pods = client.Resource<Pod>();

        var error = await Assert.ThrowsAsync<StatusException>(async () =>
        {
            if (inWatch) await pods.WatchAsync(null, new ListOptions(), default).ToListAsync();
            else await pods.GetAsync("default", "a", default);
        });

        Assert.Null(error.Status.Details);
        Assert.Equal((410, "Expired", message[..65_536] + "..."), (error.Status.Code, error.Status.Reason, error.Status.Message));
    }

    private sealed class Server(HttpStatusCode code, string body) : HttpMessageHandler
    {
        protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken) =>
            Task.FromResult(new HttpResponseMessage(code) { Content = new StringContent(body) });
    }
}
