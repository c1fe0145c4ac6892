using MiniKube.ApiServer.Tests.Fakes;
using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.ControlPlane.ApiServer.Storage;

namespace MiniKube.ApiServer.Tests.CustomResources;

public sealed partial class WebhookConversionTests
{
    [Fact]
    public async Task A_list_is_converted_through_a_slow_link()
    {
        await using var link = SlowLink.To(_hook.Address);
        FakeWebhook.SetEndpoint(_objects, link.Port);
        StoredObject[] stored = [.. Enumerable.Range(0, 200).Select(i => Stored($"p{i}", "example.com/v1", "\"hostPort\":\"x:1\""))];

        var served = await _v2.ToServedAsync(stored, CancellationToken.None);

        Assert.Equal(200, served.Count(obj => (string?)obj.Parse()["host"] == "x"));
        Assert.NotEqual(0, link.SplitReplies);
    }
}
