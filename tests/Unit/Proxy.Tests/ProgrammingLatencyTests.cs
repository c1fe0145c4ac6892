using Microsoft.Extensions.Time.Testing;
using MiniKube.Machinery.Api.Types.Discovery;
using MiniKube.Machinery.Hosting.Metrics;
using MiniKube.Node.Proxy.Composition;

namespace MiniKube.Proxy.Tests;

public sealed class ProgrammingLatencyTests
{
    [Fact]
    public void A_change_counts_once_until_the_end_of_the_write_that_contains_it()
    {
        var (metrics, time) = (new MetricRegistry(includeProcess: false), new FakeTimeProvider(DateTimeOffset.UnixEpoch));
        var latency = new ProgrammingLatency(metrics, time);
        time.Advance(TimeSpan.FromSeconds(3));
        var slice = Slice("1970-01-01T00:00:01Z");
        latency.Changed(null, slice);
        latency.Changed(slice, slice);
        latency.Changed(null, Slice("1969-01-01T00:00:00Z"));
        latency.Changed(null, Slice("soon"));

        latency.Written(TimeSpan.FromSeconds(1));
        time.Advance(TimeSpan.FromSeconds(2));
        latency.Written(TimeSpan.FromSeconds(2));

        Assert.Matches("""_sum{ip_family="IPv4"} 4\n.*_count{ip_family="IPv4"} 1\n""", metrics.Render());
    }

    private static EndpointSlice Slice(string time) => new()
    {
        AddressType = "IPv4",
        Metadata = new() { Annotations = new Dictionary<string, string> { ["endpoints.kubernetes.io/last-change-trigger-time"] = time } },
    };
}
