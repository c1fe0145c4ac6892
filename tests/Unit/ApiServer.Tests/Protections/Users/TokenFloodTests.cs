using Microsoft.Extensions.Time.Testing;
using MiniKube.ApiServer.Tests.Fakes;
using MiniKube.ControlPlane.ApiServer.Authentication;
using MiniKube.ControlPlane.ApiServer.Protections.Users;
using MiniKube.ControlPlane.ApiServer.Webhooks;

namespace MiniKube.ApiServer.Tests.Protections.Users;

/// <summary>Anyone can send tokens, so neither the log nor the memory may grow with them.</summary>
public sealed class TokenFloodTests
{
    private readonly List<string> _lines = [];
    private readonly FakeTimeProvider _time = new(Requests.Now);

    [Fact]
    public void Some_refusals_are_logged_and_the_others_are_counted()
    {
        var log = new CredentialLog(new ListLog(_lines), _time);
        for (var i = 0; i < 1000; i++) log.Refused("expired");
        Assert.Equal(10, _lines.Count);
        _time.Advance(TimeSpan.FromSeconds(1));
        log.Refused("forged");
        Assert.Equal(["refused 990 more requests with invalid credentials", "refused a request with an invalid credential: forged"],
            _lines[10..]);
    }

    [Fact]
    public async Task A_huge_token_is_not_looked_at() => Assert.StartsWith("the token is longer than",
        (await new TokenAuthenticatorChain([]).AuthenticateTokenAsync(new string('a', 70_000), [], default)).Error,
        StringComparison.Ordinal);

    [Fact]
    public async Task Few_large_questions_wait_for_a_webhook()
    {
        var answer = new TaskCompletionSource<(string, TimeSpan)>();
        var cache = new ReviewCache<string>(_ => answer.Task, "busy", _ => false, _time);
        var asked = Enumerable.Range(0, 12).Select(i => cache.GetAsync(new byte[(3 << 20) + i], default).AsTask()).ToList();
        answer.SetResult(("yes", TimeSpan.Zero));
        Assert.Equal("busy", (await Task.WhenAll(asked))[^1]);
        Assert.Equal("yes", await cache.GetAsync([1], default));
    }
}
