using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;
using MiniKube.ControlPlane.ApiServer.FlowControl;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.ControlPlane.ApiServer.Storage.Etcd;
using MiniKube.Machinery.Hosting.Metrics;

namespace MiniKube.ApiServer.Tests.Http;

public sealed class RequestMetricsTests
{
    private readonly MetricRegistry _metrics = new(includeProcess: false);
    private readonly FakeTimeProvider _time = new();

    [Theory]
    [InlineData("create", "pods", "POST", "resource")]
    [InlineData("update", "pods/a", "PUT", "resource")]
    [InlineData("deletecollection", "pods", "DELETE", "namespace")]
    [InlineData("get", "pods/a/log", "CONNECT", "resource")]
    [InlineData("watch", "pods", "WATCH", "namespace")]
    public void A_request_is_counted_once_with_the_labels_of_Kubernetes(string verb, string path, string label, string scope)
    {
        Serve(verb, path, 200, _ => { });
        Assert.Matches($"verb=\"{label}\".*scope=\"{scope}\".* 1$", Assert.Single(Series("apiserver_request_total")));
    }

    [Fact]
    public void Waits_that_overlap_are_subtracted_once()
    {
        Serve("create", "pods", 201, trace =>
        {
            foreach (var step in new Action[] { trace.BeginWait, trace.BeginWait, trace.EndWait, trace.EndWait })
            {
                step();
                _time.Advance(TimeSpan.FromSeconds(1));
            }
        });
        Assert.Matches(" 4$", Assert.Single(Series("apiserver_request_duration_seconds_sum")));
        Assert.Matches(" 1$", Assert.Single(Series("apiserver_request_sli_duration_seconds_sum")));
    }

    [Theory]
    [InlineData(429, false, false, 1)]
    [InlineData(429, true, false, 0)] // an eviction that a budget refuses
    [InlineData(504, true, true, 1)]
    [InlineData(403, false, false, 0)]
    public void Only_load_and_deadlines_count_as_terminations(int code, bool isDispatched, bool hasTimedOut, int expected)
    {
        Serve("create", "pods", code, trace => (trace.IsDispatched, trace.HasTimedOut) = (isDispatched, hasTimedOut));
        Assert.Equal(expected, Series("apiserver_request_terminations_total").Length);
    }

    [Fact]
    public void The_peak_of_requests_is_kept_for_a_second()
    {
        var inFlight = new InFlightMetrics(_metrics, _time);
        inFlight.Enter("create");
        inFlight.Enter("patch")!();
        Assert.Null(inFlight.Enter("watch"));
        _time.Advance(TimeSpan.FromSeconds(1));
        Assert.Matches("mutating\"} 2\n.*readOnly\"} 0", _metrics.Render());
        _time.Advance(TimeSpan.FromSeconds(1));
        Assert.Matches("mutating\"} 1\n", _metrics.Render());
    }

    [Fact]
    public async Task A_store_that_hangs_does_not_hold_up_the_metrics()
    {
        var refresh = new StoreSizeMetric(_ => new TaskCompletionSource<StoreSize>().Task, _metrics, _time).RefreshAsync();
        _time.Advance(TimeSpan.FromSeconds(1));
        await refresh;
        Assert.Empty(Series("apiserver_storage_size_bytes"));
    }

    private void Serve(string verb, string path, int code, Action<RequestTrace> handle)
    {
        var observer = new RequestObserver(_metrics, _time, NullLogger.Instance);
        var trace = observer.Begin();
        Assert.True(RequestInfo.TryParse("/api/v1/namespaces/default/" + path, out var info));
        trace.Describe(verb, info);
        handle(trace);
        observer.End(new DefaultHttpContext { Response = { StatusCode = code } }, trace);
    }

    private string[] Series(string name) => [.. _metrics.Render().Split('\n').Where(l => l.StartsWith(name, StringComparison.Ordinal))];
}
