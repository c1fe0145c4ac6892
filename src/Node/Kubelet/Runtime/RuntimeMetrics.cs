using System.Text.Json;
using Grpc.Core;
using Grpc.Core.Interceptors;
using MiniKube.Machinery.Hosting.Metrics;
using MiniKube.Node.Kubelet.Model;

namespace MiniKube.Node.Kubelet.Runtime;

/// <summary>Counts and times the calls to the container runtime. Thread-safe.</summary>
public sealed class RuntimeMetrics(MetricRegistry registry, TimeProvider time) : Interceptor
{
    private const string Label = "operation_type";

    private readonly Counter _calls = registry.Counter("kubelet_runtime_operations_total", "Calls to the container runtime.", Label);
    private readonly Counter _errors =
        registry.Counter("kubelet_runtime_operations_errors_total", "Failed calls to the container runtime.", Label);
    private readonly Histogram _duration = registry.Histogram(
        "kubelet_runtime_operations_duration_seconds", "Duration of calls to the container runtime.", DurationBuckets.Runtime, Label);

    public override AsyncUnaryCall<TResponse> AsyncUnaryCall<TRequest, TResponse>(TRequest request,
        ClientInterceptorContext<TRequest, TResponse> context, AsyncUnaryCallContinuation<TRequest, TResponse> continuation)
    {
        var call = continuation(request, context);
        return new(MeasureAsync(OperationOf(context.Method.Name), call.ResponseAsync),
            _ => call.ResponseHeadersAsync, _ => call.GetStatus(), _ => call.GetTrailers(), _ => call.Dispose(), call);
    }

    /// <param name="call">It has just been started.</param>
    public async Task<T> MeasureAsync<T>(string operation, Task<T> call)
    {
        var began = time.GetTimestamp();
        try
        {
            return await call;
        }
        finally
        {
            _calls.With(operation).Increment();
            _errors.With(operation).Add(call.IsCompletedSuccessfully ? 0 : 1);
            _duration.With(operation).Observe(time.GetElapsedTime(began).TotalSeconds);
        }
    }

    private static string OperationOf(string method) => method == "UpdateContainerResources"
        ? "update_container"
        : JsonNamingPolicy.SnakeCaseLower.ConvertName(method).Replace("pod_sandbox", "podsandbox", StringComparison.Ordinal);
}
