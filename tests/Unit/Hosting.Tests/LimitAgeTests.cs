using MiniKube.Machinery.Hosting.Metrics;
using MiniKube.Machinery.Limits;

namespace MiniKube.Hosting.Tests;

public sealed class LimitAgeTests
{
    [Theory]
    [InlineData(1, true, false)]
    [InlineData(60, true, true)]
    [InlineData(1, false, true)]
    public void Only_a_refusal_or_a_long_wait_has_an_age(int seconds, bool canWait, bool hasAge)
    {
        var limit = new Limit($"test-{Guid.NewGuid():N}", 1, "requests") { Rule = "", InKubernetes = "" };
        var rate = new KeyedRate<string>(limit, 1, TimeSpan.FromSeconds(seconds), new Microsoft.Extensions.Time.Testing.FakeTimeProvider());

        rate.Reserve("a");
        if (canWait) rate.Reserve("a");
        else rate.TryTake("a");

        var series = $"minikube_limit_last_reached_age_seconds{{limit=\"{limit.Name}\"}}";
        Assert.Equal((1, hasAge), (limit.TimesReached, new MetricRegistry().Render().Contains(series, StringComparison.Ordinal)));
    }
}
