using Grpc.Core;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;
using MiniKube.ControlPlane.ApiServer.Audit;
using MiniKube.ControlPlane.ApiServer.Http.Responses;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.ControlPlane.ApiServer.Storage.Etcd;
using MiniKube.Machinery.Api.Errors;

namespace MiniKube.ControlPlane.ApiServer.Http.Pipeline;

/// <summary>Passes every request through the stages, counts it, and converts every error to a Status.</summary>
/// <param name="auditor">Null if nothing is audited.</param>
public sealed class ApiPipeline(IReadOnlyList<Stage> stages, RequestObserver observer, Auditor? auditor, ILogger log)
{
    /// <summary>Only for audit events. A write may have been applied nevertheless.</summary>
    private static readonly StatusException Disconnected = ApiErrors.Timeout("the client disconnected before the response");

    private readonly Handler _first = Stage.Chain(stages);

    public async Task InvokeAsync(HttpContext http)
    {
        RequestTrace trace = observer.Begin();
        http.Response.Headers[Auditor.IdHeader] = Auditor.IdOf(http.Request);
        http.Response.Headers.CacheControl = "no-cache, private";
        StatusException? error = null;
        try
        {
            observer.CountCertificate(http);
            await _first(new Exchange(http, trace));
        }
        catch (Exception e) when (e is not StatusException
            && (http.RequestAborted.IsCancellationRequested || e is ConnectionResetException or ConnectionAbortedException))
        {
            // The client has disconnected. Otherwise Kestrel would try to read the rest of the request, and log an error.
            error = http.Response.HasStarted ? null : Disconnected;
            http.Abort();
        }
        catch (Exception e)
        {
            await AnswerAsync(http, error = ToStatus(http, trace, e));
        }
        finally
        {
            observer.End(http, trace);
            if (auditor is not null)
                await auditor.EndAsync(http, trace, error);
        }
    }

    private StatusException ToStatus(HttpContext http, RequestTrace trace, Exception failure)
    {
        switch (failure)
        {
            case StatusException e:
                return e;
            case RpcException e:
                return StoreErrors.ToStatus(e, RequestVerbs.IsWrite(trace.Verb));
            case BadHttpRequestException e:
                return ApiErrors.BadRequest(e.Message, e);
            default:
                ApiLog.Failed(log, failure, http.Request.Method, http.Request.Path);
                AuditedRequest.Of(http)?.HasPanicked = true;
                return ApiErrors.InternalError("an unexpected error occurred; see the log of the API server");
        }
    }

    private static async ValueTask AnswerAsync(HttpContext http, StatusException error)
    {
        if (http.Response.HasStarted || http.RequestAborted.IsCancellationRequested)
        {
            http.Abort();
            return;
        }
        try
        {
            await ObjectResponse.WriteErrorAsync(http, error);
        }
        catch (Exception) when (http.RequestAborted.IsCancellationRequested)
        {
            http.Abort();
        }
    }
}
