using Microsoft.Extensions.Time.Testing;
using MiniKube.ControlPlane.ApiServer.Tuning;

namespace MiniKube.ApiServer.Tests.Tuning;

public sealed class WatchPaceTests
{
    [Fact]
    public void The_pause_grows_with_the_number_of_busy_watches_up_to_a_limit()
    {
        var time = new FakeTimeProvider();
        var pace = new WatchPace(time);
        for (int round = 0; round < 2; round++)
        {
            Assert.All(Enumerable.Range(0, WatchPace.Burst), _ => Assert.True(pace.AfterSendAsync(1).IsCompleted));
            Task[] pauses = [.. Enumerable.Range(0, 10_000).Select(_ => pace.AfterSendAsync(1))];
            Assert.DoesNotContain(pauses, p => p.IsCompleted);
            Assert.True(pace.AfterSendAsync(WatchPace.LargeSendBytes).IsCompleted);

            time.Advance(WatchPace.LongestPause / 2);
            Assert.Equal((true, false), (pauses[0].IsCompleted, pauses[^1].IsCompleted));
            time.Advance(WatchPace.LongestPause / 2);
            Assert.All(pauses, p => Assert.True(p.IsCompleted));
            time.Advance(TimeSpan.FromSeconds(1));
        }
    }
}
