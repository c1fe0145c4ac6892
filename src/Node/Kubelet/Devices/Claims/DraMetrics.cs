using Grpc.Core;
using MiniKube.Machinery.Hosting.Metrics;

namespace MiniKube.Node.Kubelet.Devices.Claims;

/// <summary>The metrics of Kubernetes' DRA manager.</summary>
internal sealed class DraMetrics
{
    private readonly Histogram _operations;
    private readonly Histogram _calls;
    private readonly TimeProvider _time;

    public DraMetrics(MetricRegistry registry, ClaimRecords records, TimeProvider time)
    {
        _time = time;
        var buckets = MetricRegistry.ExponentialBuckets(0.1, Math.Pow(40 / 0.1, 1.0 / 14), 15);
        _operations = registry.Histogram("dra_operations_duration_seconds", "Duration of preparing or unpreparing all claims of a pod.",
            buckets, "is_error", "operation_name");
        _calls = registry.Histogram("dra_grpc_operations_duration_seconds", "Duration of calls to DRA drivers.",
            buckets, "driver_name", "grpc_status_code", "method_name");
        registry.Collect("dra_resource_claims_in_use", "Prepared ResourceClaims, by driver and in total (<any>).", ["driver_name"],
            () => InUse([.. records.All.Where(claim => claim.IsPrepared)]));
    }

    public async Task TimeOperationAsync(string name, Func<Task> run)
    {
        var (began, isError) = (_time.GetTimestamp(), "true");
        try
        {
            await run();
            isError = "false";
        }
        finally
        {
            _operations.With(isError, name).Observe(_time.GetElapsedTime(began).TotalSeconds);
        }
    }

    public void CountCall(string driver, string method, StatusCode code, long began) =>
        _calls.With(driver, code == StatusCode.Cancelled ? "Canceled" : code.ToString(), method)
            .Observe(_time.GetElapsedTime(began).TotalSeconds);

    private static IEnumerable<(string[] Labels, double Value)> InUse(ClaimRecord[] claims) => claims.SelectMany(claim => claim.Drivers)
        .CountBy(driver => driver).Append(new("<any>", claims.Length)).Select(count => (new[] { count.Key }, (double)count.Value));
}
