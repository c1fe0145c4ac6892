using Grpc.Core;
using Grpc.Health.V1;
using MiniKube.Machinery.Formats;
using MiniKube.Machinery.Grpc.Client;
using MiniKube.Node.Kubelet.Model;

namespace MiniKube.Node.Kubelet.Probes;

/// <summary>Probes by the gRPC health service, in clear text.</summary>
public sealed class GrpcProber(TimeProvider time) : IProber
{
    /// <summary>The kernel gives up about then. .NET refuses timeouts beyond 24 days, which a probe can have.</summary>
    private static readonly TimeSpan LongestConnect = TimeSpan.FromMinutes(2);

    public async Task<ProbeOutcome> ProbeAsync(ProbeTarget target, Probe probe, TimeSpan timeout, CancellationToken cancellationToken)
    {
        var action = probe.Grpc!;
        var host = target.PodAddress.Contains(':') ? $"[{target.PodAddress}]" : target.PodAddress;
        var settings = new ChannelSettings
        {
            ConnectTimeout = timeout < LongestConnect ? timeout : LongestConnect,
            MaxReceiveMessageSize = HttpProber.MaxBodyBytes,
        };
        using var channel = GrpcChannels.Open($"http://{host}:{action.Port}", settings);
        try
        {
            var options = new CallOptions(deadline: (time.GetUtcNow() + timeout).UtcDateTime, cancellationToken: cancellationToken);
            using var call = new Health.HealthClient(channel).CheckAsync(new HealthCheckRequest { Service = action.Service ?? "" },
                options);
            var response = await call.ResponseAsync;
            return response.Status == HealthCheckResponse.Types.ServingStatus.Serving
                ? ProbeOutcome.Success("service healthy")
                : ProbeOutcome.Failure($"service unhealthy (responded with \"{Name(response.Status)}\")");
        }
        catch (RpcException e)
        {
            cancellationToken.ThrowIfCancellationRequested();
            return e.StatusCode switch
            {
                StatusCode.Unimplemented =>
                    ProbeOutcome.Failure(
                        $"error: this server does not implement the grpc health protocol (grpc.health.v1.Health): {e.Status.Detail}"),
                StatusCode.DeadlineExceeded =>
                    ProbeOutcome.Failure($"timeout: health rpc did not complete within {GoDuration.Format(timeout)}"),
                StatusCode.Unavailable when e.Status.DebugException is not null =>
                    ProbeOutcome.Failure($"timeout: failed to connect service \"{host}:{action.Port}\" within {GoDuration.Format(timeout)}: "
                        + "context deadline exceeded"),
                _ => ProbeOutcome.Failure($"error: health rpc probe failed: rpc error: code = {e.StatusCode} desc = {e.Status.Detail}"),
            };
        }
    }

    private static string Name(HealthCheckResponse.Types.ServingStatus status) => status switch
    {
        HealthCheckResponse.Types.ServingStatus.NotServing => "NOT_SERVING",
        HealthCheckResponse.Types.ServingStatus.ServiceUnknown => "SERVICE_UNKNOWN",
        _ => "UNKNOWN",
    };
}
