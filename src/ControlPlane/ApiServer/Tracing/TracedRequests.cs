using Grpc.Core;
using MiniKube.ControlPlane.ApiServer.Authentication;
using MiniKube.ControlPlane.ApiServer.FlowControl;
using MiniKube.ControlPlane.ApiServer.Http.Pipeline;
using MiniKube.ControlPlane.ApiServer.Identity;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.ControlPlane.ApiServer.Storage.Etcd;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Tracing;

namespace MiniKube.ControlPlane.ApiServer.Tracing;

/// <summary>Records requests for resources as steps. A server without tracing has none of these stages.</summary>
/// <param name="hasBudget">Whether another write of this caller may be recorded.</param>
internal sealed class TracedRequests(Tracer tracer, Func<string, bool> hasBudget, TimeProvider time)
{
    public IReadOnlyList<Stage> AddTo(IEnumerable<Stage> stages) => [.. stages.SelectMany(IEnumerable<Stage> (stage) => stage.Name switch
    {
        "authentication" => [stage, Stage.Of("time of authentication", e => e.AuthenticatedAt = time.GetTimestamp())],
        "authorization" =>
        [
            new("tracing", (e, next) => Sample(e) is { } origin ? RecordAsync(e, origin, next) : next(e)),
            Measure(stage, typeof(ResourceRequests), e => $"Asks the authorizers whether the caller may {e.Verb} {ResourceOf(e.Info)}."),
        ],
        "priority and fairness" => [Measure(stage, typeof(FlowGate), _ => "Waits for a seat in the caller's priority level.")],
        _ => [stage],
    })];

    /// <summary>A refusal can quote the object, so that of a Secret or of a token's review is reduced to its reason.</summary>
    public static string Explain(Exception failure, string resource) => failure switch
    {
        StatusException { Code: not (503 or 504) } e when resource is "secrets" or "tokenreviews" =>
            $"{e.Code} {e.Status.Reason} (the message is not recorded, because it could quote a secret)",
        StatusException e => e.Message,
        RpcException e => StoreErrors.Reason(e),
        OperationCanceledException => "the client has disconnected, or the request has timed out",
        _ => "an unexpected error occurred; see the log of the API server",
    };

    /// <summary>As in Kubernetes, not every caller can choose to be sampled.</summary>
    private StepOrigin? Sample(Exchange e)
    {
        bool isChange = tracer.Keep is not null && IsChange(e) && TakeBudget(e.User);
        if (!isChange && (tracer.Export is null || e.IsLongRunning))
            return null;
        bool isTrusted = e.User.InGroup(UserInfo.Masters) || e.User.InGroup("system:monitoring") || Callers.IsComponent(e.User);
        return tracer.Sample(isTrusted ? (string?)e.Http.Request.Headers.TraceParent : null, isChange);
    }

    private bool TakeBudget(UserInfo user)
    {
        if (hasBudget(Callers.KeyOf(user)))
            return true;
        tracer.Skip();
        return false;
    }

    /// <summary>Heartbeats, Events, reviews and tokens are frequent, and lead to nothing that a user would follow.</summary>
    private static bool IsChange(Exchange e) => RequestVerbs.IsWrite(e.Verb) && e.Resource is not null && !e.IsLongRunning
        && e.Info is not ({ Group: "coordination.k8s.io" or "events.k8s.io" or "authentication.k8s.io" or "authorization.k8s.io" }
            or { Group: "", ResourceName: "events" } or { Subresource: "token" })
        && !e.Http.Request.Query.ContainsKey("dryRun");

    private async Task RecordAsync(Exchange e, StepOrigin origin, Handler next)
    {
        DateTimeOffset arrival = tracer.Now - time.GetElapsedTime(e.Trace.Start);
        string name = e.Resource?.Subresource(e.Info.Subresource) is null ? e.Verb : e.Info.Subresource;
        using TraceStep step = Describe(tracer.Begin(name, "", StepKind.Request, origin, arrival)!, e);
        step.Begin("authentication", $"Identifies the caller as {e.User.Name}.", StepKind.Part, start: arrival)
            .In(typeof(AuthenticatorChain)).EndAt(arrival + time.GetElapsedTime(e.Trace.Start, e.AuthenticatedAt));
        try
        {
            await next(e);
        }
        catch (StatusException race) when (race.Code is 404 or 409 && Callers.IsComponent(e.User))
        {
            step.Note($"Answers {race.Code}, because the caller's cache was behind.");
            throw;
        }
        catch (Exception failure)
        {
            step.Fail(Explain(failure, e.Info.ResourceName));
            throw;
        }
        finally
        {
            Describe(step, e); // the name of a new object is known only now
        }
    }

    private static TraceStep Describe(TraceStep step, Exchange e)
    {
        var (kind, name) = (e.Resource?.Kind ?? e.Info.ResourceName, e.Context?.Name ?? e.Info.Name);
        string target = name.Length > 0 ? $"{kind} {name}" : e.Info.ResourceName;
        string part = e.Info.Subresource.Length > 0 ? $"the {e.Info.Subresource} of " : "";
        return step.About(StepRecord.KindOf(e.Info.Group, kind), e.Info.Namespace, name)
            .Say($"Handles a request to {e.Verb} {part}{target}.").In(typeof(ApiPipeline));
    }

    private static string ResourceOf(RequestInfo info) => $"{info.ResourceName}/{info.Subresource}".TrimEnd('/');

    /// <summary>The step lasts until the stage passes the request on.</summary>
    private static Stage Measure(Stage stage, Type source, Func<Exchange, string> text)
    {
        return new(stage.Name, (e, next) => TraceStep.Current is { } request ? RunAsync(request, e, next) : stage.RunAsync(e, next));

        async Task RunAsync(TraceStep request, Exchange e, Handler next)
        {
            using TraceStep step = request.Begin(stage.Name, text(e), StepKind.Part).In(source);
            try
            {
                await stage.RunAsync(e, passed =>
                {
                    step.Dispose();
                    return next(passed);
                });
            }
            catch (StatusException refusal)
            {
                step.Fail(Explain(refusal, e.Info.ResourceName));
                throw;
            }
        }
    }
}
