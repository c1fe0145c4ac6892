using Grpc.Core;
using Microsoft.AspNetCore.Http;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Hosting.Options;

namespace MiniKube.ControlPlane.ApiServer.Http.Pipeline;

/// <summary>The query parameter <c>timeout</c>, with which a client limits how long the server works on its request.</summary>
internal static class RequestDeadline
{
    /// <summary>Longer timeouts have no effect, because the server's own limits apply first.</summary>
    private static readonly TimeSpan Longest = TimeSpan.FromHours(1);

    /// <returns>Null if the request has no timeout.</returns>
    /// <exception cref="StatusException">400.</exception>
    public static TimeSpan? Of(HttpRequest request)
    {
        if (!request.QueryString.HasValue || ListQuery.Text(request.Query, "timeout") is not { Length: > 0 } text || IsLongRunning(request))
            return null;
        if (!GoDuration.TryParse(text, out TimeSpan timeout))
            throw ApiErrors.BadRequest("invalid timeout specified in the request URL");
        return timeout > TimeSpan.Zero && timeout < Longest ? timeout : null;
    }

    /// <summary>Cancels the request at its deadline, as if the client had disconnected. A write that has been sent to the store is
    /// completed first.</summary>
    /// <exception cref="StatusException">504. A write may have been applied nevertheless.</exception>
    public static async Task RunAsync(HttpContext http, TimeSpan timeout, TimeProvider time, Func<Task> handle)
    {
        CancellationToken disconnected = http.RequestAborted;
        using var deadline = new CancellationTokenSource(timeout, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(disconnected, deadline.Token);
        http.RequestAborted = either.Token;
        try
        {
            await handle();
            if (!http.Response.HasStarted)
                deadline.Token.ThrowIfCancellationRequested(); // a proxy returns silently when it is cancelled
        }
        catch (Exception e) when (e is OperationCanceledException or RpcException
            && deadline.IsCancellationRequested && !disconnected.IsCancellationRequested)
        {
            throw ApiErrors.Timeout("request did not complete within the allotted timeout");
        }
        finally
        {
            http.RequestAborted = disconnected;
        }
    }

    /// <summary>As in Kubernetes, watches, streams and proxied requests ignore the parameter.</summary>
    private static bool IsLongRunning(HttpRequest request) => request.Headers.Upgrade.Count > 0
        || (RequestInfo.TryParse(request.Path.Value ?? "", out RequestInfo info)
            && RequestVerbs.IsLongRunning(RequestVerbs.Find(request, info) ?? "", info.Subresource));
}
