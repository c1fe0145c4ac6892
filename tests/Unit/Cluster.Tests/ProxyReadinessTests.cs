using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Layout;
using MiniKube.Machinery.Cluster.Lifecycle;
using MiniKube.Machinery.Cluster.Model;

namespace MiniKube.Cluster.Tests;

/// <summary>Each health check takes 20 seconds of a fake clock.</summary>
public sealed class ProxyReadinessTests
{
    private const string Starting = "no response", Refused = "[-]rules failed: cannot write the rules of Services: no such chain";

    private int _checks;

    [Fact]
    public async Task A_proxy_that_starts_slowly_or_fails_once_is_waited_for()
    {
        await WaitAsync(n => n switch { <= 4 => Starting, 5 => Refused, _ => null });
        Assert.Equal(6, _checks);
    }

    [Fact]
    public async Task A_kernel_that_keeps_refusing_the_rules_is_named_before_the_timeout()
    {
        var failure = await Assert.ThrowsAsync<ClusterException>(() => WaitAsync(_ => Refused));
        Assert.Contains($"proxy-node-1 is not healthy: {Refused}", failure.Message, StringComparison.Ordinal);
        Assert.Equal(3, _checks);
    }

    private async Task WaitAsync(Func<int, string?> answer)
    {
        var time = new SteppedTime();
        var readiness = new ProxyReadiness((_, _) =>
        {
            time.Seconds += 20;
            return Task.FromResult(answer(++_checks));
        }, LocalCluster.DefaultTimeout, time);
        await readiness.WaitAsync([ProxyProcess.Of(1, new ClusterSpec().Plan, new ClusterPaths("/state"))], CancellationToken.None);
    }

    /// <summary>Its timers are real.</summary>
    private sealed class SteppedTime : TimeProvider
    {
        public long Seconds { get; set; }

        public override long TimestampFrequency => 1;

        public override long GetTimestamp() => Seconds;
    }
}
