using System.Collections.Concurrent;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.Machinery.Hosting.Metrics;

namespace MiniKube.ControlPlane.ApiServer.Admission;

/// <summary>The durations of one step of admission, of its plugins and of its webhooks. Each method takes the timestamp of the start.
/// </summary>
/// <param name="type">The step: <c>admit</c> or <c>validate</c>.</param>
internal sealed class AdmissionMetrics(MetricRegistry metrics, string type, TimeProvider time)
{
    private static readonly double[] Buckets = [0.005, 0.025, 0.1, 0.5, 1, 2.5];

    private readonly Histogram _steps = metrics.Histogram("apiserver_admission_step_admission_duration_seconds",
        "Time that all mutating or all validating plugins took.", Buckets, "type", "operation", "rejected");

    private readonly Histogram _plugins = metrics.Histogram("apiserver_admission_controller_admission_duration_seconds",
        "Time that an admission plugin took.", Buckets, "name", "type", "operation", "rejected");

    private readonly Histogram _webhooks = metrics.Histogram("apiserver_admission_webhook_admission_duration_seconds",
        "Time that an admission webhook took.", [.. Buckets, 10, 25], "name", "type", "operation", "rejected");

    // The series of each plugin by operation and result, because every write records dozens of them.
    private readonly ConcurrentDictionary<IAdmissionPlugin, HistogramSeries?[]> _series = new(ReferenceEqualityComparer.Instance);

    public long Now => time.GetTimestamp();

    public void Step(AdmissionOperation operation, bool rejected, long start) =>
        _steps.With(type, Label(operation), Label(rejected)).Observe(time.GetElapsedTime(start).TotalSeconds);

    /// <returns>The timestamp of the end, at which the next plugin starts.</returns>
    public long Plugin(IAdmissionPlugin plugin, AdmissionOperation operation, bool rejected, long start)
    {
        var known = _series.GetOrAdd(plugin, _ => new HistogramSeries?[2 * Enum.GetValues<AdmissionOperation>().Length]);
        var index = (2 * (int)operation) + (rejected ? 1 : 0);
        var series = known[index] ??= _plugins.With(plugin.Name, type, Label(operation), Label(rejected));
        var end = Now;
        series.Observe(time.GetElapsedTime(start, end).TotalSeconds);
        return end;
    }

    public void Webhook(string name, AdmissionOperation operation, bool rejected, long start) =>
        _webhooks.With(name, type, Label(operation), Label(rejected)).Observe(time.GetElapsedTime(start).TotalSeconds);

    private static string Label(AdmissionOperation operation) => operation.ToString().ToUpperInvariant();

    private static string Label(bool value) => value ? "true" : "false";
}
