using MiniKube.ApiServer.Tests.Fakes;
using MiniKube.ControlPlane.ApiServer.Storage.Etcd;

namespace MiniKube.ApiServer.Tests.Storage.Etcd;

public class CompactionPaceTests
{
    private static readonly TimeSpan Interval = TimeSpan.FromMinutes(5);

    [Theory]
    [InlineData(500, 1000)]
    [InlineData(850, 1000)]
    [InlineData(3_000_000_000, 0)]
    public void A_quiet_store_is_compacted_once_in_an_interval(long used, long quota)
    {
        var pace = new CompactionPace(Interval);
        int turns = Enumerable.Range(0, 600).Count(second => pace.IsDue(Requests.Now.AddSeconds(second), new StoreSize(used, quota)));
        Assert.Equal(2, turns);
    }

    [Theory]
    [InlineData(500, true)]
    [InlineData(900, false)]
    public void A_store_is_compacted_while_writes_are_refused(long used, bool hasAlarm)
    {
        var (pace, full) = (new CompactionPace(Interval), new StoreSize(used, 1000, hasAlarm));
        Assert.True(pace.IsDue(Requests.Now, full));
        Assert.True(pace.IsDue(Requests.Now.AddSeconds(5), full));
    }

    [Fact]
    public void Revisions_expire_after_an_interval_however_fast_the_store_grows()
    {
        var pace = new CompactionPace(Interval);
        for (int second = 0; second <= 700; second += 5)
            if (pace.IsDue(Requests.Now.AddSeconds(second), new StoreSize(1000L * second, 1000)))
                pace.Reached(revision: second);
        Assert.Equal(300, pace.Expired);
    }

    [Theory]
    [InlineData(100, 1800)]
    [InlineData(300, long.MaxValue)]
    public void History_is_retained_while_the_store_has_room(int used, long retained)
    {
        var pace = new CompactionPace(Interval, retention: TimeSpan.FromMinutes(30));
        for (int second = 0; second <= 3600; second += 5)
            if (pace.IsDue(Requests.Now.AddSeconds(second), new StoreSize(used, 1000)))
                pace.Reached(revision: second);
        Assert.Equal(retained, pace.Retained);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(600)]
    [InlineData(900)]
    public void A_store_that_grows_fast_never_reaches_its_quota(int live)
    {
        var pace = new CompactionPace(Interval);
        int history = 0;
        int sinceTurn = 0;
        for (int second = 0; second < 3000; second++)
        {
            history += 20;
            sinceTurn += 20;
            Assert.InRange(live + history, 0, 1000);
            if (!pace.IsDue(Requests.Now.AddSeconds(second), new StoreSize(live + history, 1000)))
                continue;
            history = sinceTurn; // compacts to the previous revision
            sinceTurn = 0;
        }
    }
}
