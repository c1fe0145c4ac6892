using Grpc.Core;
using Microsoft.AspNetCore.Http;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Formats;

namespace MiniKube.ControlPlane.ApiServer.Http.Pipeline;

/// <summary>Limits how long the server works on a request. A client can set a limit with the query parameter <c>timeout</c>.</summary>
internal static class RequestDeadline
{
    /// <summary>Longer timeouts have no effect, because the server's own limits apply first.</summary>
    private static readonly TimeSpan Longest = TimeSpan.FromHours(1);

    /// <summary>Stops CEL rules whose cost is underestimated, but allows for slow uploads and webhooks.</summary>
    private static readonly TimeSpan LongestWrite = TimeSpan.FromMinutes(2);

    /// <summary>A timer cannot wait much longer.</summary>
    private static readonly TimeSpan MaxConfigured = TimeSpan.FromDays(49);

    /// <param name="configured">The limit of all requests that are not long-running; null for the defaults.</param>
    /// <returns>Null if the request has no timeout.</returns>
    /// <exception cref="StatusException">400.</exception>
    public static TimeSpan? Of(HttpRequest request, TimeSpan? configured = null)
    {
        TimeSpan? limit = configured > MaxConfigured ? MaxConfigured
            : configured ?? (request.Method is "POST" or "PUT" or "PATCH" ? LongestWrite : null);
        string text = request.QueryString.HasValue ? ListQuery.Text(request.Query, "timeout") : "";
        if ((text.Length == 0 && limit is null) || IsLongRunning(request))
            return null;
        if (text.Length == 0)
            return limit;
        if (!GoDuration.TryParse(text, out TimeSpan timeout))
            throw ApiErrors.BadRequest("invalid timeout specified in the request URL");
        return timeout > TimeSpan.Zero && timeout < (limit ?? Longest) ? timeout : limit;
    }

    /// <summary>Cancels the request at its deadline, as if the client had disconnected.</summary>
    /// <exception cref="StatusException">504. A write may have been applied nevertheless.</exception>
    public static async Task RunAsync(HttpContext http, TimeSpan timeout, TimeProvider time, Func<Task> handle, RequestTrace? trace = null)
    {
        CancellationToken disconnected = http.RequestAborted;
        using var deadline = new CancellationTokenSource(timeout, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(disconnected, deadline.Token);
        http.Features.Set(new Connection(disconnected, deadline.Token));
        http.RequestAborted = either.Token;
        try
        {
            await handle();
        }
        catch (Exception e) when (e is OperationCanceledException or RpcException
            && deadline.IsCancellationRequested && !disconnected.IsCancellationRequested)
        {
            trace?.HasTimedOut = true;
            throw ApiErrors.Timeout("request did not complete within the allotted timeout");
        }
        finally
        {
            http.RequestAborted = disconnected;
        }
    }

    /// <summary>Returns a token that is cancelled when the client disconnects, but not at the deadline.</summary>
    public static CancellationToken Disconnected(HttpContext http) => http.Features.Get<Connection>()?.Aborted ?? http.RequestAborted;

    /// <summary>Returns a token that is cancelled at the deadline, but not when the client disconnects.</summary>
    public static CancellationToken Passed(HttpContext http) => http.Features.Get<Connection>()?.Deadline ?? CancellationToken.None;

    /// <summary>As in Kubernetes, watches, streams and proxied requests ignore the parameter.</summary>
    private static bool IsLongRunning(HttpRequest request) => RequestInfo.TryParse(request.Path.Value ?? "", out RequestInfo info)
        && RequestVerbs.IsLongRunning(RequestVerbs.Find(request, info) ?? "", info.Subresource);

    private sealed record Connection(CancellationToken Aborted, CancellationToken Deadline);
}
