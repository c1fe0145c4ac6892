using System.Net;
using MiniKube.Addons.Metrics.Protections;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Client.Rest;

namespace MiniKube.Metrics.Tests;

public sealed class ObjectNamesTests
{
    [Fact]
    public async Task Slow_lists_of_one_namespace_do_not_make_another_wait()
    {
        var server = new Server();
        await using var client = KubeClient.FromConfig(new ClientConfig { Server = new Uri("http://cluster") },
            new KubeClientOptions { Handler = server });
        var names = new ObjectNames(client);
        Task[] slow = [.. Enumerable.Range(0, 10).Select(_ => names.ListAsync<Pod>("slow", new ListOptions(), default))];
        Assert.Empty(await names.ListAsync<Pod>("other", new ListOptions(), default).WaitAsync(TimeSpan.FromMinutes(1)));
        server.Slow.SetResult();
        await Task.WhenAll(slow);
    }

    private sealed class Server : HttpMessageHandler
    {
        public TaskCompletionSource Slow { get; } = new();

        protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            if (request.RequestUri!.AbsolutePath.Contains("/slow/", StringComparison.Ordinal)) await Slow.Task;
            Assert.Contains("projection=network", request.RequestUri.Query, StringComparison.Ordinal);
            return new HttpResponseMessage(HttpStatusCode.OK) { Content = new StringContent("""{"metadata":{},"items":[]}""") };
        }
    }
}
