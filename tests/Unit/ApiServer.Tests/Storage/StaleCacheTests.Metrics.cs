using Microsoft.Extensions.Time.Testing;
using MiniKube.ControlPlane.ApiServer.Aggregation;
using MiniKube.ControlPlane.ApiServer.Protections.Users;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.ControlPlane.ApiServer.Resources.ApiRegistration;
using MiniKube.Machinery.Api.Catalogue;
using MiniKube.Machinery.Api.Types.Core;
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
        var retired = new RetiredSeries(_storage.Served, new AggregatedApis(), metrics, time);

        _storage.Served.Change([resource], isReplaced ? [resource with { Warning = "new" }] : []);
        retired.RemoveDue();
        Assert.Equal(3, Series());
        time.Advance(RetiredSeries.Delay);
        retired.RemoveDue();

        Assert.Equal(isReplaced ? 3 : 1, Series());
        Assert.Equal(1, requests.With("", "v1", "pods", "configmaps").Value);

        int Series() => metrics.Render().Split('\n').Count(line => line.Contains('{', StringComparison.Ordinal));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void The_series_of_an_aggregated_API_are_removed_with_it(bool returns)
    {
        var (metrics, time) = (new MetricRegistry(includeProcess: false), new FakeTimeProvider());
        metrics.Counter("requests_total", "Requests.", "group", "version", "resource").With("example.com", "v1", "things").Increment();
        metrics.Gauge("streams", "Streams.", "verb", "resource").With("GET", "things").Set(0);
        var api = new AggregatedApi("", "v1.example.com", new() { Group = "example.com", Version = "v1" }, null!)
        {
            Resources = [BuiltInResources.Of<ConfigMap>() with { Group = "example.com", Plural = "things" }],
        };
        var apis = new AggregatedApis { Current = [api] };
        var retired = new RetiredSeries(_storage.Served, apis, metrics, time);

        Assert.True(api.Counts("things", ""));
        apis.Current = [];
        if (returns) apis.Current = [api];
        time.Advance(RetiredSeries.Delay);
        retired.RemoveDue();

        Assert.Equal(returns ? 2 : 0, metrics.Render().Split('\n').Count(line => line.Contains("things", StringComparison.Ordinal)));
    }

    [Fact]
    public void The_series_of_an_aggregated_subresource_are_removed_with_it()
    {
        var (metrics, time) = (new MetricRegistry(includeProcess: false), new FakeTimeProvider());
        var requests = metrics.Counter("requests_total", "Requests.", "group", "version", "resource", "subresource");
        string[] names = ["", "kept", "removed"];
        foreach (string name in names) requests.With("example.com", "v1", "things", name).Increment();
        var things = BuiltInResources.Of<ConfigMap>() with { Plural = "things", Subresources = [new("kept"), new("removed")] };
        var api = new AggregatedApi("", "v1.example.com", new() { Group = "example.com", Version = "v1" }, null!) { Resources = [things] };
        var apis = new AggregatedApis { Current = [api] };
        var retired = new RetiredSeries(_storage.Served, apis, metrics, time);

        Assert.All(names, name => Assert.True(api.Counts("things", name)));
        apis.Current = [api with { Resources = [things with { Subresources = [new("kept")] }] }];
        time.Advance(RetiredSeries.Delay);
        retired.RemoveDue();

        Assert.Equal(["", "kept"], names.Where(name => requests.With("example.com", "v1", "things", name).Value > 0));
    }

    [Fact]
    public void Many_subresources_are_removed_in_one_pass_over_the_series()
    {
        var (metrics, time) = (new MetricRegistry(includeProcess: false), new FakeTimeProvider());
        var requests = metrics.Counter("requests_total", "Requests.", "group", "version", "resource", "subresource", "code");
        string[] names = [.. Enumerable.Range(0, 1000).Select(i => $"removed\",\n{i}\\")];
        SubresourceType[] subresources = [.. names.Select(name => new SubresourceType(name))];
        var things = BuiltInResources.Of<ConfigMap>() with { Plural = "things", Subresources = subresources };
        var api = new AggregatedApi("", "v1.example.com", new() { Group = "example.com", Version = "v1" }, null!) { Resources = [things] };
        var apis = new AggregatedApis { Current = [api] };
        var retired = new RetiredSeries(_storage.Served, apis, metrics, time);
        foreach (string name in names.Where(name => api.Counts("things", name)))
            for (int code = 200; code < 205; code++) requests.With("example.com", "v1", "things", name, $"{code}").Increment();
        apis.Current = [api with { Resources = [things with { Subresources = [] }] }];
        time.Advance(RetiredSeries.Delay);

        long before = GC.GetAllocatedBytesForCurrentThread();
        retired.RemoveDue();

        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, 10_000_000);
        Assert.DoesNotContain("removed", metrics.Render(), StringComparison.Ordinal);
    }

    [Fact]
    public void A_server_that_keeps_changing_its_names_gets_a_limited_number_of_series()
    {
        var apis = new AggregatedApis { Current = [new("", "v1.example.com", new() { Group = "example.com", Version = "v1" }, null!)] };
        var (counted, removed) = (0, new HashSet<string>());
        apis.OnRemoved = (_, name, _) => removed.Add(name);

        for (int i = 0; i < 2 * CountedNames.MaxNames; i++)
        {
            apis.Current = [apis.Current[0] with { Resources = [BuiltInResources.Of<ConfigMap>() with { Plural = $"things{i}" }] }];
            counted += apis.Current[0].Counts($"things{i}", "") ? 1 : 0;
        }

        Assert.Equal((CountedNames.MaxNames, CountedNames.MaxNames), (counted, removed.Count));
    }
}
