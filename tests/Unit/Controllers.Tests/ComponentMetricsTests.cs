using System.Diagnostics.Metrics;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;
using MiniKube.Machinery.Client.Rest;
using MiniKube.Machinery.Client.WorkQueues;
using MiniKube.Machinery.Hosting.Health;
using MiniKube.Machinery.Hosting.Metrics;

namespace MiniKube.Controllers.Tests;

/// <summary>What the client library measures and Hosting exports. Neither of them references the other.</summary>
public sealed class ComponentMetricsTests
{
    private readonly MetricRegistry _metrics = new(includeProcess: false);

    [Fact]
    public async Task A_queue_is_measured_while_its_workers_run()
    {
        using var export = new ComponentMetrics(_metrics);
        using var stop = new CancellationTokenSource();
        var time = new FakeTimeProvider();
        var queue = new WorkQueue<char>(time) { Name = "measured" };
        foreach (var key in "abbc") queue.Add(key);
        queue.AddAfter('d', TimeSpan.FromHours(1));
        time.Advance(TimeSpan.FromSeconds(4));

        var running = ReconcileLoop.RunAsync(queue, 1, (_, token) => Task.Delay(Timeout.Infinite, token), NullLogger.Instance, stop.Token);
        time.Advance(TimeSpan.FromSeconds(5));

        Assert.Equal(("3", "1", "2", "4"), (Of("adds_total"), Of("retries_total"), Of("depth"), Of("queue_duration_seconds_sum")));
        Assert.Equal(("5", "5"), (Of("unfinished_work_seconds"), Of("longest_running_processor_seconds")));
        await stop.CancelAsync();
        await running;
        Assert.Equal("5", Of("work_duration_seconds_sum"));
        Assert.Null(Of("depth"));

        string? Of(string name) => Value($"workqueue_{name}{{name=\"measured\"}}");
    }

    [Fact]
    public void Gauges_that_end_during_a_scrape_do_not_fail_it_and_leave_no_series()
    {
        using var export = new ComponentMetrics(_metrics);
        var meter = new Meter("MiniKube.Client");
        meter.CreateObservableGauge("ends_while_it_is_read", () =>
        {
            meter.Dispose();
            return 1.0;
        });
        meter.CreateObservableGauge("ends_before_it_is_read", () => 1.0);

        Assert.DoesNotContain("_it_is_read 1", _metrics.Render());
    }

    [Fact]
    public async Task A_port_for_metrics_exports_requests_and_health_checks()
    {
        var options = new HealthServerOptions { Port = 0, Tls = false };
        await using var server = await HealthServer.StartAsync(options, new HealthChecks(), _metrics, NullLoggerFactory.Instance, default);
        await using var client = KubeClient.FromConfig(new ClientConfig { Server = server.Address });
        using var http = new HttpClient { BaseAddress = server.Address };

        await client.Raw.SendAsync(HttpMethod.Get, "/readyz", default, null, null, default);
        await client.Raw.SendAsync(HttpMethod.Get, "/missing", default, null, null, default);

        var host = $"host=\"{server.Address.Authority}\"";
        Assert.Equal("1", Value($"rest_client_requests_total{{code=\"404\",method=\"GET\",{host}}}"));
        Assert.Equal("2", Value($"rest_client_request_duration_seconds_count{{verb=\"GET\",{host}}}"));
        Assert.Matches("""healthchecks_total{name="ping",status="success",type="readyz"} 2""", await http.GetStringAsync("/metrics/slis"));
    }

    private string? Value(string series) =>
        _metrics.Render().Split('\n').Select(line => line.Split(' ')).SingleOrDefault(words => words[0] == series)?[1];
}
