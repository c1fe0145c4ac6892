using MiniKube.Testing.Protocol;
using MiniKube.Testing.Runs;

namespace MiniKube.Testing.Tests.Exploring;

public sealed class LoopMeterTests
{
    private static readonly RepeatedWrite Update = new("operator", "update", "widgets/status default/a");
    private static readonly RestResult Quiet = new(true, 0), Once = Quiet with { Repeats = [Update with { Times = 1 }] };

    private readonly LoopMeter _meter = new();

    [Theory]
    [InlineData(900, false)]
    [InlineData(100, true)]
    public void A_repeated_write_is_a_loop_unless_the_operator_sleeps_before_it(int sleep, bool isLoop)
    {
        Repeat(times: 5, sleep);

        Assert.Equal(isLoop ? Update : null, _meter.LoopAfter(Once, isComputing: false));
    }

    [Fact]
    public void One_long_pause_does_not_hide_a_loop_and_a_loop_ends_when_the_operator_sleeps()
    {
        Repeat(times: 10, sleep: 50);
        Repeat(times: 1, sleep: 400);
        Assert.NotNull(_meter.LoopAfter(Quiet, isComputing: false));

        _meter.AddSleep(TimeSpan.FromSeconds(1));
        Assert.Null(_meter.LoopAfter(Quiet, isComputing: false));
    }

    [Fact]
    public void Waiting_for_a_slow_server_is_not_sleep()
    {
        Repeat(times: 1, sleep: 900);

        Assert.NotNull(_meter.LoopAfter(Once with { BusySeconds = 0.8 }, isComputing: false));
    }

    private void Repeat(int times, int sleep)
    {
        for (var write = 0; write < times; write++)
        {
            _meter.LoopAfter(Once, isComputing: false);
            _meter.AddSleep(TimeSpan.FromMilliseconds(sleep));
        }
    }
}
