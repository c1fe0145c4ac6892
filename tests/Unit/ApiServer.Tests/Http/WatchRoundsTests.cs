using Microsoft.Extensions.Time.Testing;
using MiniKube.ControlPlane.ApiServer.Http.Reading;

namespace MiniKube.ApiServer.Tests.Http;

public sealed class WatchRoundsTests
{
    [Fact]
    public void Sends_above_the_limit_wait_for_the_end_of_their_round_only()
    {
        var time = new FakeTimeProvider();
        var rounds = new WatchRounds(time);
        for (int round = 0; round < 2; round++)
        {
            Assert.All(Enumerable.Range(0, WatchRounds.SendsPerRound), _ => Assert.True(rounds.AfterSendAsync().IsCompleted));
            time.Advance(WatchRounds.Round / 2);
            Task waiting = rounds.AfterSendAsync();
            Assert.False(waiting.IsCompleted);
            time.Advance(WatchRounds.Round / 2);
            Assert.True(waiting.IsCompleted);
        }
    }
}
