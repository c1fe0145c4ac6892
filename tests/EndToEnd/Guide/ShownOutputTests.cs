namespace MiniKube.EndToEnd.Tests.Guide;

public sealed class ShownOutputTests
{
    [Theory]
    [InlineData("web   3/3   2m39s", "NAME READY AGE\nweb 3/3 7s")]
    [InlineData("Hello from web-748bc98f6d-lrwmx, version 1", "Hello from web-6bbcb4b85b-5jlcc, version 1")]
    [InlineData("first\n…\nthe last …", "first\nsecond\nthe last line")]
    public void Values_that_differ_in_every_run_are_ignored(string shown, string printed) =>
        Assert.Null(ShownOutput.FirstMissingLine(shown, printed));

    [Theory]
    [InlineData("web 3/3 7s", "web 2/3 7s", "web 3/3 7s")]
    [InlineData("node-1 Ready", "node-1 NotReady", "node-1 Ready")]
    [InlineData("ready", "not ready", "ready")]
    [InlineData("first\nsecond", "second\nfirst", "second")]
    [InlineData("same\nsame", "same", "same")]
    public void Any_other_difference_counts(string shown, string printed, string missing) =>
        Assert.Equal(missing, ShownOutput.FirstMissingLine(shown, printed));
}
