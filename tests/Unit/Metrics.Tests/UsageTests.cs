using MiniKube.Addons.Metrics.Scraping;

namespace MiniKube.Metrics.Tests;

public sealed class UsageTests
{
    private static readonly DateTimeOffset Start = new(2026, 1, 1, 0, 0, 0, TimeSpan.Zero);

    [Fact]
    public void Use_is_the_difference_of_two_samples()
    {
        var usage = new Usage(Sample(0, ("web", "app", 10), ("web", "log", 1)),
            Sample(10, ("web", "app", 15), ("web", "log", 1), ("new", "app", 3)));

        var node = usage.OfNode("n1")!;
        Assert.Equal(("1", "2Mi", "10s"), (node.Usage!["cpu"].Canonical().Text, node.Usage["memory"].Canonical().Text, node.Window));
        var pod = Assert.Single(usage.OfPods()); // the new one has one sample only
        Assert.Equal(["app 500m", "log 0"], pod.Containers.Select(c => $"{c.Name} {c.Usage!["cpu"].Canonical()}"));
    }

    [Fact]
    public void A_restarted_container_has_no_use_until_the_next_sample() =>
        Assert.Empty(new Usage(Sample(0, ("web", "app", 10)), Sample(10, ("web", "app", 1))).OfPods());

    [Fact]
    public void A_name_that_no_container_can_have_is_skipped() => Assert.Equal(63, Assert.Single(
        Sample(0, (new string('p', 253), new string('c', 63), 1), ("web", new string('c', 2000), 1)).Containers).Key.Container.Length);

    [Fact]
    public void A_node_cannot_report_other_pods()
    {
        var sample = Sample(0, [("other", "c", 1), .. Enumerable.Range(0, 300).Select(i => ("web", $"c{i}", 1.0))]);
        Assert.Equal(300, sample.LimitedTo(new HashSet<(string, string)> { ("default", "web") }).Containers.Count);
    }

    [Fact]
    public void A_node_cannot_choose_a_time_far_from_ours() => Assert.Equal(Start, Sample(2_000_000_000).Node.Time);

    [Fact]
    public void Requests_share_the_metrics_of_a_scrape()
    {
        using var store = new UsageStore(TimeProvider.System);
        store.Add("n1", Sample(0, ("web", "app", 1)));
        store.Add("n1", Sample(10, ("web", "app", 2)));
        Assert.Same(Assert.Single(store.Pods(null)), Assert.Single(store.Pods("default")));
        Assert.Empty(store.Pods("other"));
    }

    [Theory]
    [InlineData("")]
    [InlineData("node_cpu_usage_seconds_total 1\n")]
    [InlineData("node_cpu_usage_seconds_total NaN 1\nnode_memory_working_set_bytes -1\n")]
    [InlineData("node_cpu_usage_seconds_total{a=\"\n{\n}\n x\nnode_memory_working_set_bytes{=\"\"\n")]
    public void A_malformed_response_has_no_sample(string text) => Assert.Null(MetricsText.Parse(text, Start));

    /// <param name="seconds">After the start. The node uses one CPU.</param>
    private static NodeSample Sample(int seconds, params (string Pod, string Container, double Cpu)[] containers)
    {
        var time = Start.AddSeconds(seconds).ToUnixTimeMilliseconds();
        var text = $"# TYPE x\nnode_cpu_usage_seconds_total {100 + seconds} {time}\nnode_memory_working_set_bytes 2.097152e+06 {time}\n";
        foreach (var (pod, container, cpu) in containers)
        {
            var labels = $"{{container=\"{container}\",namespace=\"default\",pod=\"{pod}\"}}";
            text += $"container_cpu_usage_seconds_total{labels} {cpu} {time}\ncontainer_memory_working_set_bytes{labels} 1024 {time}\n";
        }

        return MetricsText.Parse(text, Start)!;
    }
}
