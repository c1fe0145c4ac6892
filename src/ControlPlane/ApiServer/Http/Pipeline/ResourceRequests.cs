using Microsoft.AspNetCore.Http;
using MiniKube.ControlPlane.ApiServer.Aggregation;
using MiniKube.ControlPlane.ApiServer.Audit;
using MiniKube.ControlPlane.ApiServer.Authorization;
using MiniKube.ControlPlane.ApiServer.FlowControl;
using MiniKube.ControlPlane.ApiServer.Http.Writing;
using MiniKube.ControlPlane.ApiServer.Identity;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.ControlPlane.ApiServer.Storage;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Patch;

namespace MiniKube.ControlPlane.ApiServer.Http.Pipeline;

/// <summary>The stages of a request for a resource, in their order. Requests for aggregated APIs pass through them too.</summary>
public sealed class ResourceRequests(
    ServedResources resources, AggregatedRequests aggregated, IAuthorizer authorizer, ResourceDispatcher dispatcher, FlowGate flows,
    RequestCosts costs, ServerReach reach)
{
    /// <summary>The time that Kubernetes allows for a request, including its body.</summary>
    private static readonly TimeSpan Minute = TimeSpan.FromMinutes(1);

    /// <summary><c>--request-timeout</c>, if it is set.</summary>
    public TimeSpan? RequestTimeout { get; init; }

    /// <summary>An aggregated server can upgrade any request. Until it does, <see cref="AggregatedRequests"/> limits the time.</summary>
    internal bool IsAggregatedUpgrade(HttpRequest request) => request.Headers.Upgrade.Count > 0
        && RequestInfo.TryParse(request.Path.Value ?? "", out RequestInfo info) && aggregated.Find(info) is not null;

    public Task LimitTimeAsync(Exchange e, Handler next) =>
        !IsAggregatedUpgrade(e.Http.Request) && RequestDeadline.Of(e.Http.Request, RequestTimeout) is { } timeout
            ? RequestDeadline.RunAsync(e.Http, timeout, reach.Time, () => next(e), e.Trace)
            : next(e);

    /// <summary>Finds the verb, and who serves the resource. An unknown resource is reported only after authorization.</summary>
    /// <exception cref="StatusException">503: the server has just started, and does not know yet who serves the resource.</exception>
    public void Route(Exchange e)
    {
        RequestInfo info = e.Info;
        e.Verb = RequestVerbs.Of(e.Http.Request, info);
        if (!resources.IsComplete() && resources.Current.Find(info.Group, info.Version, info.ResourceName) is null)
            throw ServedResources.Incomplete();
        e.Aggregated = aggregated.Find(info);
        if (e.Aggregated is not null || resources.Current.Find(info.Group, info.Version, info.ResourceName) is not { } known)
            return;
        e.Resource = known;

        // Each name that is counted is a series of metrics, so names that a client has made up are not.
        if (info.Subresource.Length == 0 || known.Subresource(info.Subresource) is not null)
            e.Trace.Describe(e.Verb, info, e.Verb == "patch" && IsApply(e.Http.Request));
        e.Projection = known.Projections.Count > 0 ? FindProjection(e.Http.Request, info, e.Verb, known) : null;
    }

    public async ValueTask AuthorizeAsync(Exchange e)
    {
        RequestInfo info = e.Projection is null ? e.Info : e.Info with { Subresource = e.Projection.Name };
        AuthorizationAttributes attributes = RequestAttributes.OfResource(e.Http.Request, info, e.User, e.Verb);
        AuthorizationDecision decision = await authorizer.AuthorizeAsync(attributes, e.Http.RequestAborted);
        AuditedRequest.Of(e.Http)?.Authorized(decision);
        e.Allowed = decision.IsAllowed ? attributes : throw Refusals.Forbidden(attributes, decision.Reason);
        if (e.Aggregated is null)
            e.Resource ??= await resources.FindAddedAsync(info.Group, info.Version, info.ResourceName, e.Http.RequestAborted);
        else if (e.Aggregated.Counts(info.ResourceName, info.Subresource))
            e.Trace.Describe(e.Verb, info, IsApply(e.Http.Request), "aggregator");
    }

    /// <summary>Reads the options of a write, and creates the context that verbs, strategies and admission work with.</summary>
    public void CreateContext(Exchange e)
    {
        if (e.Aggregated is not null)
            return;
        ResourceDescriptor resource = Check(e.Resource, e.Info);
        SubresourceDescriptor? subresource = resource.Subresource(e.Info.Subresource);
        // A verb that is not served gets 405, whatever its options are.
        bool isServed = (subresource?.Verbs ?? resource.Verbs).Contains(e.Verb, StringComparer.Ordinal);
        if (RequestVerbs.IsWrite(e.Verb) && subresource?.Type.Connects != true && isServed)
            e.Query = WriteQuery.Read(e.Http.Request.Query, OptionsKind(e.Verb), IsApply(e.Http.Request));
        e.Context = Context(e.Http, e.Info, e.User, e.Verb, resource, e.Query);
        e.Context.Trace = e.Trace;
        (e.Trace.IsDryRun, e.Trace.IsDeprecated) = (e.Context.DryRun, resource.Warning is not null);
        if (AuditedRequest.Of(e.Http) is { } audited)
            e.Context.Features.Set(audited);
        if (resource.Warning is { } warning)
            e.Context.AddWarning(warning);
    }

    /// <summary>The body is read before the request takes seats, so that a slow client occupies none.</summary>
    public async ValueTask ReadBodyAsync(Exchange e)
    {
        if (e is { Query: not null, Context: { } c })
            e.Body = await RequestBody.ReadAsync(e.Http.Request, c.Memory, reach.Time, e.Http.RequestAborted, c.IsStrict ? null : Minute);
    }

    /// <summary>A watch of this server needs seats until its first events are sent. Other requests that last long need none.</summary>
    public async Task TakeSeatsAsync(Exchange e, Handler next)
    {
        RequestContext? c = e.Context;
        using AdmittedRequest? admitted = e.IsLongRunning && c?.Verb != "watch" ? null : await WaitForSeatsAsync(e);
        e.Admitted = admitted;
        c?.Audit?.Handle(c, e.Verb == "patch" ? e.Body : [], c.IsApply);
        await next(e);
    }

    /// <summary>The last stage: the verb, or the aggregated server.</summary>
    public Task DispatchAsync(Exchange e)
    {
        e.Trace.IsDispatched = true;
        if (e.Context is not { } c)
            return aggregated.HandleAsync(e.Http, e.Aggregated!, e.User, e.IsLongRunning);
        return dispatcher.DispatchAsync(new ApiRequest(e.Http, e.Info, c, e.Body)
        {
            Admitted = e.Admitted,
            Projection = e.Projection,
            Authorization = c.HasGuards ? (authorizer, e.Allowed!) : null,
        }, e.Query);
    }

    private async ValueTask<AdmittedRequest> WaitForSeatsAsync(Exchange e)
    {
        e.Trace.BeginWait();
        try
        {
            return e.Context is { } c
                ? await flows.EnterAsync(e.Http, Flow(e), costs.SeatsOf(e.Http.Request, c, e.Body), costs.ExtraWorkOf(c))
                : await flows.EnterAsync(e.Http, Flow(e), seats: 1);
        }
        finally
        {
            e.Trace.EndWait();
        }
    }

    /// <exception cref="StatusException">400: there is no such projection, or the request is not a list or watch.</exception>
    private static Projection? FindProjection(HttpRequest request, RequestInfo info, string verb, ResourceDescriptor resource)
    {
        if (ListQuery.Text(request.Query, "projection") is not { Length: > 0 } name)
            return null;
        if (verb is not ("list" or "watch") || info.Subresource.Length > 0)
            throw ApiErrors.BadRequest("projection is only supported for list and watch");
        Projection projection = resource.Projections.FirstOrDefault(p => p.Name == name) ?? throw ApiErrors.BadRequest(
            $"unsupported projection; supported values: {string.Join(", ", resource.Projections.Select(p => p.Name))}");
        projection.CheckSelector(ListQuery.Text(request.Query, "fieldSelector"));
        return projection;
    }

    private static FlowRequest Flow(Exchange e)
    {
        RequestInfo info = e.Info;
        string resource = info.Subresource.Length == 0 ? info.ResourceName : $"{info.ResourceName}/{info.Subresource}";
        return new FlowRequest(e.User, e.Verb, info.Group, resource, info.Namespace, "");
    }

    /// <exception cref="StatusException">404: there is no such resource, or it is not found at this path.</exception>
    private static ResourceDescriptor Check(ResourceDescriptor? resource, RequestInfo info) =>
        resource is null || (resource.Namespaced != info.InNamespace && (info.InNamespace || info.Name.Length > 0))
            ? throw ApiErrors.PathNotFound()
            : resource;

    private RequestContext Context(HttpContext http, RequestInfo info, UserInfo user, string verb, ResourceDescriptor resource,
        WriteQuery? query)
    {
        if (resource is { IsCustom: true, Namespaced: true } && !info.InNamespace && verb is not ("list" or "watch"))
            throw ApiErrors.PathNotFound();
        if (verb is "create" && info.Subresource.Length == 0 && (info.Name.Length > 0 || resource.Namespaced != info.InNamespace))
            throw ApiErrors.MethodNotAllowed();
        if (verb == "deletecollection" && resource.Namespaced != info.InNamespace)
            throw ApiErrors.MethodNotAllowed();
        return new RequestContext
        {
            User = user,
            Verb = verb,
            Resource = resource,
            Subresource = info.Subresource,
            Namespace = info.Namespace,
            Name = info.Name,
            IsApply = verb == "patch" && IsApply(http.Request),
            DryRun = query?.DryRun ?? false,
            FieldManager = query?.FieldManager ?? "",
            UserAgent = http.Request.Headers.UserAgent.ToString(),
            Time = reach.Time,
            Objects = reach.Objects,
            Writer = reach.Writer,
            Services = reach.Services,
            Cancellation = http.RequestAborted,
            Deadline = RequestDeadline.Passed(http),
            IsStrict = reach.IsStrict,
            HasGuards = reach.HasGuards,
        };
    }

    private static bool IsApply(HttpRequest request) => ObjectBody.MediaType(request.ContentType ?? "") == PatchMediaTypes.ApplyYaml;

    private static string OptionsKind(string verb) => verb switch
    {
        "create" => "CreateOptions",
        "patch" => "PatchOptions",
        "update" => "UpdateOptions",
        _ => "DeleteOptions",
    };
}

/// <summary>The services that every request context provides.</summary>
public sealed record ServerReach(TimeProvider Time, IObjectReader Objects, IObjectWriter Writer, IServiceProvider Services)
{
    /// <inheritdoc cref="RequestContext.IsStrict"/>
    public bool IsStrict { get; init; } = true;

    /// <inheritdoc cref="RequestContext.HasGuards"/>
    public bool HasGuards { get; init; } = true;
}
