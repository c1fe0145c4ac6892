using Microsoft.AspNetCore.Http;
using MiniKube.Node.Kubelet.Server;

namespace MiniKube.Kubelet.Tests;

public sealed class TokenAccessTests
{
    /// <summary>The API server is asked only about paths for monitoring. It fails here, which admits nobody.</summary>
    [Theory]
    [InlineData("GET", "/metrics/resource", 503)]
    [InlineData("GET", "/stats/summary", 503)]
    [InlineData("GET", "/pods", 503)]
    [InlineData("GET", "/healthz/ping", 503)]
    [InlineData("GET", "/configz", 503)]
    [InlineData("POST", "/metrics", 401)]
    [InlineData("GET", "/metrics-of-others", 401)]
    [InlineData("GET", "/containerLogs/default/web/app", 401)]
    [InlineData("GET", "/exec/default/web/app", 401)]
    [InlineData("POST", "/run/default/web/app", 401)]
    [InlineData("GET", "/portForward/default/web", 401)]
    public async Task Tokens_open_no_logs_or_sessions(string method, string path, int expected)
    {
        await using var api = await EmptyApi.StartAsync();
        await using var client = api.Client();
        var http = new DefaultHttpContext { Request = { Method = method, Path = path } };
        http.Request.Headers.Authorization = "Bearer secret";

        Assert.Equal(expected, await new TokenAccess(client, "n1", TimeProvider.System).CheckAsync(http));
        Assert.Equal(expected == 401, api.Asked == 0);
    }
}
