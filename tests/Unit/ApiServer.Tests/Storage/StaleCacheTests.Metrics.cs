using Microsoft.Extensions.Time.Testing;
using MiniKube.ControlPlane.ApiServer.Http.Pipeline;
using MiniKube.ControlPlane.ApiServer.Resources;
using MiniKube.Machinery.Hosting.Metrics;

namespace MiniKube.ApiServer.Tests.Storage;

public sealed partial class StaleCacheTests
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void The_series_of_a_resource_are_removed_with_it(bool isReplaced)
    {
        var (metrics, time) = (new MetricRegistry(includeProcess: false), new FakeTimeProvider());
        var requests = metrics.Counter("requests_total", "Requests.", "group", "version", "resource", "subresource");
        requests.With("", "v1", "configmaps", "").Increment();
        requests.With("", "v1", "pods", "configmaps").Increment();
        metrics.Gauge("streams", "Streams.", "verb", "resource").With("WATCH", "configmaps").Set(0);
        ResourceDescriptor resource = _storage.Served.Current.Find("", "v1", "configmaps")!;
        var retired = new RetiredSeries(_storage.Served, metrics, time);

        _storage.Served.Change([resource], isReplaced ? [resource with { Warning = "new" }] : []);
        retired.RemoveDue();
        Assert.Equal(3, Series());
        time.Advance(RetiredSeries.Delay);
        retired.RemoveDue();

        Assert.Equal(isReplaced ? 3 : 1, Series());
        Assert.Equal(1, requests.With("", "v1", "pods", "configmaps").Value);

        int Series() => metrics.Render().Split('\n').Count(line => line.Contains('{', StringComparison.Ordinal));
    }
}
