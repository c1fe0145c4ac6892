using Microsoft.AspNetCore.Http;
using MiniKube.Node.Kubelet.Runtime;

namespace MiniKube.Node.Kubelet.Server;

/// <summary>A request that cannot be served: the HTTP status and the message for it.</summary>
public sealed class RequestException(int status, string message) : Exception(message)
{
    public int Status { get; } = status;

    /// <summary>Middleware that turns this exception, and errors of the runtime, into a response, unless that has begun.</summary>
    public static async Task RespondAsync(HttpContext http, RequestDelegate next)
    {
        try
        {
            await next(http);
        }
        catch (Exception e) when (e is RequestException or RuntimeException)
        {
            if (http.Response.HasStarted) return;
            http.Response.StatusCode = (e as RequestException)?.Status ?? StatusCodes.Status500InternalServerError;
            await http.Response.WriteAsync(e.Message, http.RequestAborted);
        }
        catch (OperationCanceledException) when (http.RequestAborted.IsCancellationRequested)
        {
            // The client went away.
        }
    }
}
