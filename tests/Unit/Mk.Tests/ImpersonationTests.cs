using System.Collections.Concurrent;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.KubeConfigs;
using MiniKube.Machinery.Client.Rest;

namespace MiniKube.Mk.Tests;

/// <summary>The API server takes each header line as one value, even if it contains commas.</summary>
public sealed class ImpersonationTests
{
    [Fact]
    public async Task Each_group_and_each_extra_value_has_its_own_header_in_requests_and_upgrades()
    {
        string[] groups = ["a", "CN=b, O=c", "équipe"];
        ConcurrentQueue<(string Groups, string Scopes)> seen = new();
        await using var api = await FakeApi.StartAsync();
        api.Handler = (http, _) =>
        {
            var headers = http.Request.Headers;
            seen.Enqueue((string.Join('|', [.. headers["Impersonate-Group"]]), string.Join('|', [.. headers["Impersonate-Extra-scopes"]])));
            return FakeApi.StatusAsync(http, 403, "Forbidden", "no");
        };
        await using var client = KubeClient.FromConfig(new ClientConfig
        {
            Server = new Uri($"http://127.0.0.1:{api.Port}"),
            ImpersonateUser = "ann",
            ImpersonateGroups = groups,
            ImpersonateExtra = new Dictionary<string, IReadOnlyList<string>> { ["scopes"] = ["x", "y"] },
        });

        await client.Raw.SendAsync(HttpMethod.Get, "/api", default, null, null, default);
        await Assert.ThrowsAsync<StatusException>(() => client.Raw.ConnectSpdyAsync("/forward", "portforward.k8s.io", default));
        await Assert.ThrowsAsync<StatusException>(() => client.Raw.ConnectWebSocketAsync("/exec", [], default));

        Assert.Equal(Enumerable.Repeat(("a|CN=b, O=c|équipe", "x|y"), 3), seen);
    }

    [Theory]
    [InlineData("a\r\nImpersonate-Group: b")]
    [InlineData("a\u2028Impersonate-Group: b")]
    public void A_group_with_a_line_break_is_refused(string group)
    {
        var config = new ClientConfig { Server = new Uri("http://127.0.0.1:1"), ImpersonateUser = "ann", ImpersonateGroups = [group] };
        var error = Assert.Throws<KubeConfigException>(() => KubeClient.FromConfig(config));
        Assert.Equal("invalid header field value for \"Impersonate-Group\"", error.Message);
    }
}
