using Microsoft.AspNetCore.Http;
using MiniKube.ControlPlane.ApiServer.Aggregation;
using MiniKube.ControlPlane.ApiServer.Audit;
using MiniKube.ControlPlane.ApiServer.Authorization;
using MiniKube.ControlPlane.ApiServer.CustomResources;
using MiniKube.ControlPlane.ApiServer.FlowControl;
using MiniKube.ControlPlane.ApiServer.Http.Writing;
using MiniKube.ControlPlane.ApiServer.Identity;
using MiniKube.ControlPlane.ApiServer.Protections.Users;
using MiniKube.ControlPlane.ApiServer.Registry;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.ControlPlane.ApiServer.Storage;
using MiniKube.ControlPlane.ApiServer.Tuning;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Patch;
using MiniKube.Machinery.Api.Selectors;
using MiniKube.Machinery.Hosting.Loops;
using MiniKube.Machinery.Hosting.Streams;

namespace MiniKube.ControlPlane.ApiServer.Http.Pipeline;

/// <summary>Handles requests for resources: authorizes them, finds the resource, creates the context and dispatches.</summary>
public sealed class ResourceRequests(
    ServedResources resources, AggregatedRequests aggregated, IAuthorizer authorizer, ResourceDispatcher dispatcher, RequestShares shares,
    FlowGate flows, RequestCosts costs, ServerReach reach)
{
    private const string ControllerManager = "system:kube-controller-manager";

    private readonly WriteTurns _writes = new(Environment.ProcessorCount, reach.Time);
    private readonly WriteBatcher _batcher = new();
    private readonly WebhookWaits _webhooks = new(reach.Time);
    private readonly ForwardingPace _pace = new(reach.Time);
    private readonly InputTurns _sessions = new();

    /// <exception cref="StatusException">The error, in Kubernetes' words.</exception>
    public async Task HandleAsync(HttpContext http, RequestInfo info, UserInfo user, RequestTrace trace)
    {
        string verb = RequestVerbs.Of(http.Request, info);
        RequireKnown(info);
        if (aggregated.Find(info) is { } api)
        {
            await ForwardAsync(http, info, user, verb, api, trace);
            return;
        }
        ResourceDescriptor? known = resources.Current.Find(info.Group, info.Version, info.ResourceName);
        // Each name that is counted is a series of metrics, so names that a client has made up are not.
        if (known is not null && (info.Subresource.Length == 0 || known.Subresource(info.Subresource) is not null))
            trace.Describe(verb, info);
        Projection? projection = known is { Projections.Count: > 0 } ? FindProjection(http.Request, info, verb, known) : null;
        AuthorizationAttributes allowed =
            await AuthorizeAsync(http, projection is null ? info : info with { Subresource = projection.Name }, user, verb);
        ResourceDescriptor resource = Check(known ?? await FindAddedAsync(info, http.RequestAborted), info);
        bool write = RequestVerbs.IsWrite(verb) && resource.Subresource(info.Subresource)?.Type.Connects != true;
        WriteQuery? query = write ? WriteQuery.Read(http.Request.Query, OptionsKind(verb), IsApply(http.Request)) : null;
        RequestContext context = Context(http, info, user, verb, resource, query);
        if (resource.Warning is { } warning)
            context.AddWarning(warning);
        using RequestShares.Share share = shares.Open(user, ShareOf(context));
        context.Hold = write ? share.Hold : null;
        byte[] body = write ? await RequestBody.ReadAsync(http.Request, share, reach.Time, http.RequestAborted) : [];
        if (RequestVerbs.IsLongRunning(verb, info.Subresource))
            share.EnterStream(RequestShares.WeightOfStream(http.Request.Query));
        if (RequestVerbs.IsForwarded(info.Subresource))
            await EnterForwardedAsync(http, share, user);
        using AdmittedRequest? admitted = await AdmitAsync(http, info, context, body);
        context.Audit?.Handle(context, verb == "patch" ? body : [], context.IsApply);
        var request = new ApiRequest(http, info, context, body)
        {
            Admitted = admitted,
            Share = share,
            Projection = projection,
            Authorization = (authorizer, allowed),
        };
        Task handled = write && admitted is not null
            ? _writes.RunAsync(context, admitted, () => WriteAsync(request, query))
            : DispatchAsync(request, query);
        await (admitted is not null && MayWaitWithoutSeats(context) ? admitted.WaitForOtherServerAsync(handled, reach.Time) : handled);
    }

    /// <summary>An aggregated server can upgrade any request. Until it does, <see cref="AggregatedRequests"/> limits the time.</summary>
    internal bool IsAggregatedUpgrade(HttpRequest request) => request.Headers.Upgrade.Count > 0
        && RequestInfo.TryParse(request.Path.Value ?? "", out RequestInfo info) && aggregated.Find(info) is not null;

    /// <exception cref="StatusException">503: the server has just started, and does not know yet who serves the resource.</exception>
    private void RequireKnown(RequestInfo info)
    {
        if (!resources.IsComplete() && resources.Current.Find(info.Group, info.Version, info.ResourceName) is null)
            throw ServedResources.Incomplete();
    }

    private async Task WriteAsync(ApiRequest request, WriteQuery? query)
    {
        request.Context.WaitForWebhook = _webhooks.For(request.Context, request.Admitted);
        if (request is { Context.Verb: "create" or "update" or "patch", Admitted.IsSmall: true })
            await _batcher.JoinAsync(request.Context);
        await DispatchAsync(request, query);
    }

    private Task DispatchAsync(ApiRequest request, WriteQuery? query)
    {
        DocumentRules.Hold(request.Context, request.Body);
        return dispatcher.DispatchAsync(request, query);
    }

    internal static string? ShareOf(RequestContext c) =>
        RequestVerbs.IsWrite(c.Verb) && RequestShares.IsControlPlane(c.User) ? $"in {c.Namespace}"
        : c.Resource.Strategy is CustomResourceStrategy ? "custom" : null;

    /// <summary>A webhook that hangs would occupy all seats of a component that uses all resources, and of the controller manager, which
    /// creates hundreds of pods at a time. Conversions for readers, and bodies, have memory limits of their own.</summary>
    internal static bool MayWaitWithoutSeats(RequestContext c) => c is { Verb: "create", User.Name: ControllerManager }
        || (c.Resource.StoredAs?.Converter is not null && RequestShares.IsComponent(c.User));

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

    /// <summary>A watch needs seats until its first events are sent. Other requests that last long need none.</summary>
    private async ValueTask<AdmittedRequest?> AdmitAsync(HttpContext http, RequestInfo info, RequestContext c, byte[] body) =>
        c.Verb != "watch" && RequestVerbs.IsLongRunning(c.Verb, c.Subresource)
            ? null
            : await flows.EnterAsync(http, Flow(info, c.User, c.Verb), costs.SeatsOf(http.Request, c, body), costs.ExtraWorkOf(c));

    private Task EnterForwardedAsync(HttpContext http, RequestShares.Share share, UserInfo user)
    {
        share.EnterForwarded();
        _sessions.Limit(http, RequestShares.KeyOf(user));
        return _pace.WaitAsync(user, http.RequestAborted);
    }

    private async Task ForwardAsync(HttpContext http, RequestInfo info, UserInfo user, string verb, AggregatedApi api, RequestTrace trace)
    {
        await AuthorizeAsync(http, info, user, verb);
        if (api.Counts(info.ResourceName, info.Subresource))
            trace.Describe(verb, info);
        bool isStream = RequestVerbs.IsLongRunning(verb, info.Subresource);
        using RequestShares.Share share = shares.Open(user, "aggregated");
        await EnterForwardedAsync(http, share, user);
        if (isStream || http.Request.Headers.Upgrade.Count > 0)
            share.EnterStream();
        using AdmittedRequest? admitted = isStream ? null : await flows.EnterAsync(http, Flow(info, user, verb), seats: 1);
        Task forwarded = aggregated.HandleAsync(http, api, user, isStream);
        await (admitted?.WaitForOtherServerAsync(forwarded, reach.Time) ?? forwarded);
    }

    private static FlowRequest Flow(RequestInfo info, UserInfo user, string verb)
    {
        string resource = info.Subresource.Length == 0 ? info.ResourceName : $"{info.ResourceName}/{info.Subresource}";
        return new FlowRequest(user, verb, info.Group, resource, info.Namespace, "");
    }

    private ValueTask<ResourceDescriptor?> FindAddedAsync(RequestInfo info, CancellationToken cancellationToken) =>
        resources.FindAddedAsync(info.Group, info.Version, info.ResourceName, cancellationToken);

    private async ValueTask<AuthorizationAttributes> AuthorizeAsync(HttpContext http, RequestInfo info, UserInfo user, string verb)
    {
        AuthorizationAttributes attributes = Attributes(http.Request, info, user, verb);
        AuthorizationDecision decision = await authorizer.AuthorizeAsync(attributes, http.RequestAborted);
        AuditedRequest.Of(http)?.Authorized(decision);
        return decision.IsAllowed ? attributes : throw Refusals.Forbidden(attributes, decision.Reason);
    }

    internal static AuthorizationAttributes Attributes(HttpRequest request, RequestInfo info, UserInfo user, string verb)
    {
        bool collection = verb is "list" or "watch" or "deletecollection";
        return new AuthorizationAttributes
        {
            User = user,
            Verb = verb,
            IsResourceRequest = true,
            Group = info.Group,
            Version = info.Version,
            Resource = info.ResourceName,
            Subresource = info.Subresource,
            Namespace = info is { Group: "", ResourceName: "namespaces" } ? info.Name : info.Namespace,
            Name = info.Name.Length > 0 ? info.Name : verb is "list" or "watch" ? SelectedName(request) : "",
            Path = request.Path.Value ?? "",
            FieldSelector = collection ? ListQuery.Text(request.Query, "fieldSelector") : null,
            LabelSelector = collection ? ListQuery.Text(request.Query, "labelSelector") : null,
        };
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
            Audit = AuditedRequest.Of(http),
        };
    }

    /// <summary>A list or watch that selects one name is authorized like a request for that name.</summary>
    private static string SelectedName(HttpRequest request) =>
        FieldSelector.RequiredValue(ListQuery.Text(request.Query, "fieldSelector"), "metadata.name") ?? "";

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
public sealed record ServerReach(TimeProvider Time, IObjectReader Objects, IObjectWriter Writer, IServiceProvider Services);
