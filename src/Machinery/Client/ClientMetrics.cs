using System.Diagnostics.Metrics;

namespace MiniKube.Machinery.Client;

/// <summary>The instruments of clients and work queues, with the names, labels and buckets of client-go.</summary>
internal static class ClientMetrics
{
    /// <summary>The name that <c>ComponentMetrics</c> in Hosting listens for.</summary>
    public const string MeterName = "MiniKube.Client";

    private static readonly Meter Meter = new(MeterName);
    private static readonly double[] RequestBuckets = [0.005, 0.025, 0.1, 0.25, 0.5, 1, 2, 4, 8, 15, 30, 60];
    private static readonly double[] QueueBuckets = [1e-8, 1e-7, 1e-6, 1e-5, 1e-4, 0.001, 0.01, 0.1, 1, 10];

    public static Counter<double> Requests { get; } = Count("rest_client_requests_total", "HTTP requests, including repeated ones.");

    public static Histogram<double> RequestDuration { get; } = Seconds("rest_client_request_duration_seconds",
        "Time until the response to a request begins, with retries and waits for the rate limit.", RequestBuckets);

    public static Counter<double> Adds { get; } = Count("workqueue_adds_total", "Keys that were added, and were not waiting already.");

    public static Counter<double> Retries { get; } = Count("workqueue_retries_total", "Keys that were to be added after a delay.");

    public static Histogram<double> QueueDuration { get; } =
        Seconds("workqueue_queue_duration_seconds", "Time for which a key waited for a worker.", QueueBuckets);

    public static Histogram<double> WorkDuration { get; } =
        Seconds("workqueue_work_duration_seconds", "Time that a worker spent on a key.", QueueBuckets);

    private static Counter<double> Count(string name, string help) => Meter.CreateCounter<double>(name, description: help);

    private static Histogram<double> Seconds(string name, string help, double[] buckets) =>
        Meter.CreateHistogram(name, "s", help, tags: null, new InstrumentAdvice<double> { HistogramBucketBoundaries = buckets });
}
