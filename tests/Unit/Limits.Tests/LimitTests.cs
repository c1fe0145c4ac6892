using MiniKube.Machinery.Limits;

namespace MiniKube.Limits.Tests;

public sealed class LimitTests
{
    internal static Limit Of(long max, string unit = "things") => new("things-per-test", max, unit) { Rule = "", InKubernetes = "" };

    [Theory]
    [InlineData(2000, "requests", "2,000 requests")]
    [InlineData(64 << 20, "bytes", "64 MiB")]
    [InlineData(1536, "bytes", "1,536 bytes")]
    public void An_error_names_the_limit_and_says_whose_it_is(long max, string unit, string amount)
    {
        var limit = Of(max, unit);

        Assert.Equal($"too many (MiniKube's limit things-per-test: {amount})", limit.Refuse("too many"));
        Assert.Equal(1, limit.TimesReached);
    }
}
