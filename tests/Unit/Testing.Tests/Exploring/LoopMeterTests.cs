using MiniKube.Testing.Exploring;
using MiniKube.Testing.Exploring.Runs;

namespace MiniKube.Testing.Tests.Exploring;

public sealed class LoopMeterTests
{
    private static readonly Rest Quiet = new(true, 0, null), Once = Quiet with { Repeats = new() { ["update widgets/status"] = 1 } };

    private readonly LoopMeter _meter = new();

    [Theory]
    [InlineData(900, null)]
    [InlineData(100, "update widgets/status")]
    public void A_repeated_write_is_a_loop_unless_the_operator_sleeps_before_it(int sleep, string? loop)
    {
        Repeat(times: 5, sleep);

        Assert.Equal(loop, _meter.LoopAfter(Once, isComputing: false));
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
