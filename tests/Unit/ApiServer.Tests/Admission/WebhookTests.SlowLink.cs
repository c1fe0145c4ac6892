using MiniKube.ApiServer.Tests.Fakes;
using MiniKube.Machinery.Api.Errors;

namespace MiniKube.ApiServer.Tests.Admission;

public sealed partial class WebhookTests
{
    [Fact]
    public async Task A_patch_and_a_refusal_arrive_through_a_slow_link()
    {
        await using var link = SlowLink.To(_hook.Address);
        FakeWebhook.SetEndpoint(_objects, link.Port);
        var patch = Convert.ToBase64String("""[{"op":"replace","path":"/data/k","value":"new"}]"""u8);
        _answer = (path, _) => Requests.Json(path == "/mutate"
            ? $$"""{"allowed":true,"patchType":"JSONPatch","patch":"{{patch}}"}"""
            : """{"allowed":false,"status":{"message":"not today"}}""");
        Register("mutating", "mutate");
        Register("validating", "validate");
        var write = Write();

        await Mutating().AdmitAsync(write, CancellationToken.None);
        var refusal = await Assert.ThrowsAsync<StatusException>(() => ValidateAsync(write));

        Assert.Equal("new", (string?)write.Object!.Document["data"]!["k"]);
        Assert.EndsWith("denied the request: not today", refusal.Message, StringComparison.Ordinal);
        Assert.NotEqual(0, link.SplitReplies);
    }
}
