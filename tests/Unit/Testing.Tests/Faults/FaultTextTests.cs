using MiniKube.Testing.Faults;
using MiniKube.Testing.Host.Faults;

namespace MiniKube.Testing.Tests.Faults;

public sealed class FaultTextTests
{
    [Fact]
    public void The_text_of_a_fault_parses_back()
    {
        (Fault Fault, string Text)[] cases =
        [
            (Fault.LagWatches(TimeSpan.FromSeconds(1.5)).On("pods"), "lag --resource=pods --delay=1500ms"),
            (Fault.CrashAfterWrite(2).ForVerbs("create", "delete"), "crash --verbs=create,delete --at-write=2"),
            (Fault.Conflict(touch: true).On(null, "web-*"), "conflict --name='web-*' --touch"),
            (Fault.RewindWatches("7").Lasting(TimeSpan.FromMinutes(1)), "rewind --revision=7 --duration=60s"),
            (Fault.Throttle().ForUserAgent("it's $mine"), @"throttle --user-agent='it'\''s $mine'"),
        ];
        Assert.All(cases, c => Assert.Equal((c.Text, c.Fault), (c.Fault.ToString(), Fault.Parse(c.Text))));
        Assert.Equal(Fault.SilenceWatches().ForUserAgent("a b").Times(2), Fault.Parse(" silence --times 2  --user-agent \"a b\" "));
    }

    [Theory]
    [InlineData("", "unknown fault")]
    [InlineData("slow", "unknown fault \"slow\"")]
    [InlineData("lag --late=1s", "unknown flag: --late")]
    [InlineData("lag --delay", "flag needs an argument: --delay")]
    [InlineData("lag --times=few", "not a number")]
    [InlineData("lag --times=4294967296", "not a number")]
    [InlineData("conflict --touch=yes", "--touch takes no value")]
    [InlineData("lag --user=ann", "unknown flag: --user")]
    [InlineData("lag --name='a", "not closed")]
    public void A_mistake_is_named(string text, string message) =>
        Assert.Contains(message, Assert.Throws<FormatException>(() => Fault.Parse(text)).Message, StringComparison.Ordinal);

    [Fact]
    public void An_empty_selector_does_not_select_everything()
    {
        Assert.Throws<ArgumentException>(() => Fault.Unavailable().On(""));
        Assert.Throws<ArgumentException>(() => Fault.Unavailable().ForVerbs());
        Assert.Throws<ArgumentException>(() => Fault.Unavailable().ForUserAgent(""));
    }

    [Fact]
    public void The_library_and_the_host_know_the_same_faults() => Assert.Equal(FaultKinds.All.Select(kind => kind.Name), FaultText.Kinds);
}
