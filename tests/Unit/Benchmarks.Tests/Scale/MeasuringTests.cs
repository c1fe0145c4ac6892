using MiniKube.Benchmarks.Scale.Measuring;
using MiniKube.Benchmarks.Scale.Results;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Client.Rest;

namespace MiniKube.Benchmarks.Tests.Scale;

public sealed class MeasuringTests
{
    private readonly Tally _tally = new();
    private readonly Clock _clock = new();

    [Theory]
    [InlineData(10, 5.0, true)]
    [InlineData(10, 500.0, true)]
    [InlineData(11, 5.0, true)]
    [InlineData(11, 5.01, false)]
    public void An_objective_is_missed_if_more_than_one_value_in_a_hundred_exceeds_it(int slow, double seconds, bool isMet)
    {
        for (var i = 0; i < 1000; i++) _tally.Add(Measure.PodStart, "pods", i < slow ? seconds : 0.25);

        var figure = Assert.Single(_tally.Figures());

        Assert.Equal(isMet, figure.IsMet);
        Assert.InRange(figure.P50, 0.24, 0.25);
    }

    [Fact]
    public void Only_the_calls_since_the_previous_reading_count()
    {
        var server = new ServerCalls();
        server.Read(Histogram("PUT", "leases", "resource", 1000, 1000, 1000), new Tally());

        server.Read(Histogram("PUT", "leases", "resource", 1090, 1100, 1100), _tally);

        var figure = Assert.Single(_tally.Figures());
        Assert.Equal(100, figure.Count);
        Assert.Equal(0.91, figure.P99, 6);
    }

    [Fact]
    public void Calls_beyond_the_last_bucket_have_its_bound()
    {
        new ServerCalls().Read(Histogram("GET", "pods", "resource", 0, 0, 3), _tally);

        Assert.Equal(1, Assert.Single(_tally.Figures()).P99);
    }

    [Theory]
    [InlineData("POST", "pods", "resource", "Call POST pods (server)")]
    [InlineData("CREATE", "pods", "namespace", "Call POST pods (server)")]
    [InlineData("UPDATE", "leases", "resource", "Call PUT leases (server)")]
    [InlineData("LIST", "pods", "cluster", "List LIST pods of a cluster (server)")]
    [InlineData("WATCH", "pods", "resource", "")]
    [InlineData("DELETE", "pods", "namespace", "")]
    [InlineData("GET", "", "", "")]
    public void The_calls_of_both_servers_get_the_same_names(string verb, string resource, string scope, string expected)
    {
        new ServerCalls().Read(Histogram(verb, resource, scope, 1, 1, 1), _tally);

        Assert.Equal(expected, string.Concat(_tally.Figures().Select(figure => $"{figure.Measure} {figure.Name}")));
    }

    [Fact]
    public void A_start_counts_once_from_the_first_event_and_from_the_Deployment()
    {
        var (watch, pod) = (new PodWatch(_tally, _clock), NewPod(createdAt: 1));
        watch.Ordered("web");
        Tell(watch, 1.5, pod, "Pending");
        Tell(watch, 3.5, pod, "Running");
        Tell(watch, 9, pod, "Running");

        Assert.Equal([(Measure.PodStart, 1L, 2.0), (Measure.DeploymentStart, 1L, 3.5)],
            _tally.Figures().Select(figure => (figure.Measure, figure.Count, Math.Round(figure.P99, 1))));
        Assert.Equal((1, 1), (watch.Existing, watch.Running));
        watch.Replace([], []);
        Assert.Equal((0, 0), (watch.Existing, watch.Running));
    }

    [Fact]
    public void The_pods_of_a_saved_cluster_are_counted_but_not_timed()
    {
        var watch = new PodWatch(_tally, _clock);

        watch.Replace([NewPod(createdAt: 0) with { Status = new() { Phase = "Running" } }], []);

        Assert.Equal(1, watch.Running);
        Assert.Empty(_tally.Figures());
    }

    [Fact]
    public void Neither_a_late_watch_nor_a_pod_that_never_starts_hides_a_slow_start()
    {
        var (watch, overdue) = (new PodWatch(_tally, _clock), new Tally());
        Tell(watch, 8, NewPod(createdAt: 0), "Running");
        Tell(watch, 8, NewPod(createdAt: 0), "Pending");
        Tell(watch, 8, NewPod(createdAt: 8), "Pending");

        watch.AddOverdue(overdue);

        Assert.All([_tally, overdue], tally =>
            Assert.Equal([(1L, 7.0)], tally.Figures().Select(figure => (figure.Count, Math.Round(figure.P99, 1)))));
    }

    private static Pod NewPod(int createdAt) => new()
    {
        Metadata = new ObjectMeta
        {
            Uid = Guid.NewGuid().ToString(),
            CreationTimestamp = DateTimeOffset.UnixEpoch.AddSeconds(createdAt),
            Labels = new Dictionary<string, string> { [PodWatch.NameLabel] = "web" },
        },
    };

    private static string Histogram(string verb, string resource, string scope, int fast, int slow, int all) => string.Concat(
        new[] { ("0.1", fast), ("1", slow), ("+Inf", all) }.Select(bucket => "apiserver_request_duration_seconds_bucket"
            + $"{{resource=\"{resource}\",scope=\"{scope}\",subresource=\"\",verb=\"{verb}\",le=\"{bucket.Item1}\"}} {bucket.Item2}\n"));

    private void Tell(PodWatch watch, double seconds, Pod pod, string phase)
    {
        _clock.Seconds = seconds;
        watch.Apply(new WatchEvent<Pod>(WatchEventType.Modified, pod with { Status = new PodStatus { Phase = phase } }));
    }

    private sealed class Clock : TimeProvider
    {
        public double Seconds { get; set; }

        public override DateTimeOffset GetUtcNow() => DateTimeOffset.UnixEpoch.AddSeconds(Seconds);
    }
}
