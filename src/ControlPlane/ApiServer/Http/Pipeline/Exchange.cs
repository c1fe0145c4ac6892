using Microsoft.AspNetCore.Http;
using MiniKube.ControlPlane.ApiServer.Aggregation;
using MiniKube.ControlPlane.ApiServer.Authorization;
using MiniKube.ControlPlane.ApiServer.FlowControl;
using MiniKube.ControlPlane.ApiServer.Http.Writing;
using MiniKube.ControlPlane.ApiServer.Identity;
using MiniKube.ControlPlane.ApiServer.Requests;

namespace MiniKube.ControlPlane.ApiServer.Http.Pipeline;

/// <summary>The rest of the pipeline.</summary>
public delegate Task Handler(Exchange exchange);

/// <summary>One named stage of the pipeline. It answers the request, refuses it by throwing, or calls the next stage.</summary>
public sealed record Stage(string Name, Func<Exchange, Handler, Task> RunAsync)
{
    /// <summary>A stage that never waits, and passes on every request that it does not refuse.</summary>
    public static Stage Of(string name, Action<Exchange> run) => new(name, (exchange, next) =>
    {
        run(exchange);
        return next(exchange);
    });

    /// <summary>A stage that may wait, and then passes the request on. It keeps nothing for the rest of the request.</summary>
    public static Stage OfAsync(string name, Func<Exchange, ValueTask> run) => new(name, (exchange, next) =>
    {
        ValueTask running = run(exchange);
        return running.IsCompletedSuccessfully ? next(exchange) : ContinueAsync(running, exchange, next);

        static async Task ContinueAsync(ValueTask running, Exchange exchange, Handler next)
        {
            await running;
            await next(exchange);
        }
    });

    public static Handler Chain(IEnumerable<Stage> stages) =>
        stages.Reverse().Aggregate((Handler)(_ => Task.CompletedTask), (next, stage) => exchange => stage.RunAsync(exchange, next));
}

/// <summary>One request, and what the stages have found out about it so far. The members are in the order of the stages.</summary>
public sealed class Exchange(HttpContext http, RequestTrace trace)
{
    public HttpContext Http => http;

    public RequestTrace Trace => trace;

    /// <summary>Whether this is a health check or a request for the version that needs no credentials.</summary>
    public bool IsOpen { get; set; }

    public UserInfo User { get; set; } = UserInfo.Anonymous;

    /// <summary>The timestamp of the end of authentication; 0 without tracing.</summary>
    public long AuthenticatedAt { get; set; }

    /// <summary>Whether <see cref="User"/> is final.</summary>
    public bool IsIdentified { get; set; }

    public RequestInfo Info { get; set; }

    public string Verb { get; set; } = "";

    /// <summary>Null unless another server serves the resource.</summary>
    public AggregatedApi? Aggregated { get; set; }

    /// <summary>Null if this server does not know the resource, or not yet.</summary>
    public ResourceDescriptor? Resource { get; set; }

    public Projection? Projection { get; set; }

    /// <summary>What the authorizer has allowed.</summary>
    public AuthorizationAttributes? Allowed { get; set; }

    /// <summary>Null unless this server handles a write.</summary>
    public WriteQuery? Query { get; set; }

    /// <summary>Null if another server serves the resource.</summary>
    public RequestContext? Context { get; set; }

    public byte[] Body { get; set; } = [];

    /// <summary>Null if the request takes no seats.</summary>
    public AdmittedRequest? Admitted { get; set; }

    public bool IsLongRunning => RequestVerbs.IsLongRunning(Verb, Info.Subresource);
}
