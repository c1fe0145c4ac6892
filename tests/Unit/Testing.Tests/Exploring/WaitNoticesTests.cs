using Microsoft.Extensions.Time.Testing;
using MiniKube.Testing.Reporting;

namespace MiniKube.Testing.Tests.Exploring;

public sealed class WaitNoticesTests
{
    private readonly FakeTimeProvider _time = new();
    private readonly SecretValues _secrets = new();
    private readonly List<string> _lines = [];
    private readonly WaitNotices _notices;

    public WaitNoticesTests() => _notices = new WaitNotices(_lines.AddRange, _secrets, _time);

    [Fact]
    public void A_wait_is_told_within_15_seconds_although_other_runs_end_and_its_secrets_are_hidden()
    {
        _secrets.AddText("hunter2");
        using var waiter = _notices.Follow("The run", "its probe");
        waiter.Details = () => Task.FromResult<IEnumerable<string>>(["the password is hunter2"]);

        Pass(10, _notices.RecordOutput);
        Assert.Empty(_lines);
        Pass(5, _notices.RecordOutput);

        Assert.Equal(["The run waits for its probe", "  the password is <secret>"], _lines);
    }

    [Fact]
    public void Short_waits_are_told_when_nothing_else_is_printed()
    {
        var step = 0;
        using var waiter = _notices.Follow("The run", "step 0");

        Pass(15, () => waiter.WaitFor($"step {++step}"));

        Assert.Equal(["The run waits for step 12"], _lines);
    }

    [Fact]
    public void Runs_with_the_same_wait_share_a_notice_unless_nothing_else_is_printed()
    {
        using var one = _notices.Follow("One", "rest");
        using var two = _notices.Follow("Two", "rest");

        Pass(30, _notices.RecordOutput);
        Assert.Single(_lines);
        Pass(40, () => { });

        Assert.Equal(["One waits for rest", "Two waits for rest"], _lines.Order(StringComparer.Ordinal));
    }

    private void Pass(int seconds, Action eachSecond)
    {
        for (var second = 0; second < seconds; second++)
        {
            eachSecond();
            _time.Advance(TimeSpan.FromSeconds(1));
        }
    }
}
