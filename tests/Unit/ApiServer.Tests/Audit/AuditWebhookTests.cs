using MiniKube.ApiServer.Tests.Fakes;
using MiniKube.ControlPlane.ApiServer.Audit;
using MiniKube.ControlPlane.ApiServer.Webhooks;

namespace MiniKube.ApiServer.Tests.Audit;

public sealed class AuditWebhookTests
{
    [Fact]
    public async Task Events_are_sent_through_a_slow_link()
    {
        using var files = new TestFiles();
        await using var hook = await ExternalServer.StartAsync();
        var link = hook.UseSlowLink();
        var sink = new AuditWebhook(WebhookKubeconfig.Load("flag", hook.Kubeconfig(files), files.Time));

        await sink.WriteAsync(["""{"verb":"get"}"""u8.ToArray()], CancellationToken.None);
        await sink.WriteAsync(["""{"verb":"list"}"""u8.ToArray()], CancellationToken.None);

        Assert.Equal(["get", "list"], hook.Requests.Select(request => request.Body!["items"]![0]!["verb"]!.ToString()));
        Assert.NotEqual(0, link.SplitReplies);
    }
}
