using Microsoft.Extensions.Logging.Abstractions;
using MiniKube.Machinery.Hosting.Metrics;
using MiniKube.Node.Kubelet.Stats;

namespace MiniKube.Kubelet.Tests.Stats;

public sealed class ClaimMetricsTests
{
    [Fact]
    public async Task A_claim_has_one_series_while_any_pod_uses_it_and_is_measured_again_after_a_scrape()
    {
        var (time, registry, used) = (new TestTime(), new MetricRegistry(includeProcess: false), 0);
        var record = new VolumeRecord
        {
            PodUid = "1",
            Type = "any",
            Source = new(new Volume(), new PersistentVolume { Spec = new() { ClaimRef = new() { Namespace = "a", Name = "data" } } }),
            Mounted = new("/v") { Meter = new(() => Task.FromResult(new VolumeUsage(new(5, 9, ++used), default))) },
        };
        List<VolumeRecord> records = [record, record with { PodUid = "2" }];
        var metrics = new ClaimMetrics(() => records, new BackgroundWalks<ClaimMetrics.Sample>(time, NullLogger.Instance), time);
        metrics.AddTo(registry);

        await metrics.MeasureAsync(default);
        Assert.Equal(["""kubelet_volume_stats_used_bytes{namespace="a",persistentvolumeclaim="data"} 1"""], await ScrapeAsync());
        Assert.EndsWith(" 2", Assert.Single(await ScrapeAsync()), StringComparison.Ordinal);
        records.Clear();
        Assert.Empty(await ScrapeAsync());

        async Task<IEnumerable<string>> ScrapeAsync()
        {
            await metrics.MeasureAsync(default);
            return registry.Render().Split('\n').Where(line => line.StartsWith("kubelet_volume_stats_used", StringComparison.Ordinal));
        }
    }
}
