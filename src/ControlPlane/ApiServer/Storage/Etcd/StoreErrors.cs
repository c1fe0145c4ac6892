using System.Net.Sockets;
using Grpc.Core;
using MiniKube.Machinery.Api.Errors;

namespace MiniKube.ControlPlane.ApiServer.Storage.Etcd;

/// <summary>Interprets the store's errors and converts them to API errors.</summary>
internal static class StoreErrors
{
    /// <summary>Whether another member, or a later attempt, may succeed.</summary>
    public static bool IsTransient(RpcException e) => e.StatusCode switch
    {
        StatusCode.Unavailable or StatusCode.DeadlineExceeded or StatusCode.Aborted or StatusCode.Cancelled => true,
        StatusCode.Internal or StatusCode.Unknown =>
            !e.Status.Detail.StartsWith("etcdserver:", StringComparison.Ordinal)
                || e.Status.Detail.Contains("leader", StringComparison.Ordinal),
        StatusCode.ResourceExhausted => e.Status.Detail.Contains("too many requests", StringComparison.Ordinal),
        _ => IsFromLearner(e),
    };

    /// <summary>A member that is still joining refuses calls without acting on them.</summary>
    public static bool IsFromLearner(RpcException e) => Says(e, "rpc not supported for learner");

    public static bool IsNoLeader(RpcException e) => Says(e, "no leader");

    public static RpcException NoLeader() => new(new Status(StatusCode.Unavailable, "etcdserver: no leader"));

    /// <summary>Whether the store may have acted on a call that has failed with a transient error.</summary>
    public static bool MayHaveArrived(RpcException e)
    {
        Exception? cause = e.Status.DebugException?.GetBaseException();
        bool wasRefused = cause is SocketException { SocketErrorCode: SocketError.ConnectionRefused };
        return !wasRefused && !IsNoLeader(e) && !IsFromLearner(e);
    }

    public static bool IsCompacted(RpcException e) =>
        e.Status.Detail.Contains("required revision has been compacted", StringComparison.Ordinal);

    public static bool IsFull(RpcException e) => Says(e, "database space exceeded");

    /// <summary>Whether this is the API error for a full disk or an exhausted quota.</summary>
    public static bool IsOutOfSpace(Exception e) =>
        e is StatusException { InnerException: RpcException cause } && (IsFull(cause) || IsDiskFull(cause));

    public static bool IsTooLarge(RpcException e) =>
        Says(e, "request is too large") || Says(e, "message larger than max") || Says(e, "maximum configured message size");

    /// <summary>A short reason, for warnings and health checks.</summary>
    public static string Reason(RpcException e) => e switch
    {
        { StatusCode: StatusCode.DeadlineExceeded or StatusCode.Cancelled } => "the store does not answer in time",
        _ when IsNoLeader(e) => "no leader: the store has lost its quorum",
        _ when Says(e, "request timed out") => "the store's members do not agree in time",
        _ when Says(e, "leader changed") => "no leader: the store is electing one",
        { StatusCode: StatusCode.Unavailable } => $"no member of the store can be reached ({e.Status.Detail})",
        _ => e.Status.Detail,
    };

    /// <summary>Whether an error is more informative than another: the store's own errors come first, then timeouts, then failed
    /// connections.</summary>
    public static bool SaysMore(RpcException e, RpcException than) => Weight(e) > Weight(than);

    /// <summary>The API error for a failed call to the store. A write that gets 503 or 429 has not been applied.</summary>
    public static StatusException ToStatus(RpcException e, bool write)
    {
        if (e is UnconfirmedWriteException)
            return ApiErrors.Timeout($"the store did not confirm the write, which may or may not be applied: {Reason(e)}");
        if (IsFull(e))
            return ApiErrors.ServiceUnavailable(
                "the store refuses writes, its disk is full or its quota is used up (NOSPACE): etcdserver: mvcc: database space exceeded", e);
        if (IsDiskFull(e))
            return ApiErrors.ServiceUnavailable($"the store refuses writes, its disk is full (NOSPACE): {e.Status.Detail}", e);
        if (IsTooLarge(e))
            return ApiErrors.RequestEntityTooLarge("etcdserver: request is too large");
        if (IsCompacted(e))
            return ApiErrors.Expired("The resourceVersion for the provided list is too old.");
        if (e.StatusCode == StatusCode.ResourceExhausted)
            return ApiErrors.TooManyRequests(e.Status.Detail);
        if (!IsTransient(e))
            return ApiErrors.InternalError(e.Status.Detail, e);
        return ApiErrors.ServiceUnavailable($"the store cannot {(write ? "take the write" : "be read")}: {Reason(e)}");
    }

    private static bool IsDiskFull(RpcException e) => Says(e, "no space left");

    private static int Weight(RpcException e) =>
        e.Status.Detail.StartsWith("etcdserver:", StringComparison.Ordinal) ? 2 : e.StatusCode == StatusCode.DeadlineExceeded ? 1 : 0;

    private static bool Says(RpcException e, string words) => e.Status.Detail.Contains(words, StringComparison.OrdinalIgnoreCase);
}

/// <summary>A write that has failed, but that the store may have applied, or may still apply.</summary>
public sealed class UnconfirmedWriteException(RpcException cause) : RpcException(cause.Status, cause.Trailers);
