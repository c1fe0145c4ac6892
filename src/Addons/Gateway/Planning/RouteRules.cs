using System.Text.Json;
using Microsoft.AspNetCore.Http;
using MiniKube.Addons.Gateway.Routing;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Patterns;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Controllers.Gateways;

namespace MiniKube.Addons.Gateway.Planning;

/// <summary>The rules of a route object as routes. A rule that is refused answers its requests with 500. Otherwise they could reach a
/// backend through a broader rule, without a filter that was meant to guard it.</summary>
internal sealed class RouteRules
{
    private const int DefaultCorsSeconds = 5;
    private static readonly TimeSpan DefaultBackoff = TimeSpan.FromMilliseconds(25);

    private readonly RouteObject _route;
    private readonly Func<Backend, Backend?> _secure;
    private readonly ClusterState _state;

    /// <param name="secure">See <see cref="TlsPolicies.Apply"/>.</param>
    public RouteRules(RouteObject route, Func<Backend, Backend?> secure, ClusterState state)
    {
        (_route, _secure, _state) = (route, secure, state);
        var rules = route.Spec!.Rules.DefaultIfEmpty(new RouteRule()).ToList();
        var ofRoute = Problem.OfUnknown("UnsupportedValue", [route.Spec, .. route.Spec.ParentRefs])
            ?? Problem.OfUnenforced("UnsupportedValue", IngressAccessControl.UnenforcedOnRoute(route.Annotations));
        List<Problem> problems = [];
        foreach (var (index, rule) in rules.Index())
        {
            var problem = RuleSupport.ProblemOf(rule);
            if (problem is not null) problems.Add(problem with { Message = $"rules[{index}]: {problem.Message}" });
            Add(rule, isRefused: (ofRoute ?? problem) is not null);
        }

        var all = problems.Count == 0 ? null : problems[0] with { Message = string.Join("; ", problems.Select(p => p.Message)) };
        Refusal = ofRoute ?? (problems.Count == rules.Count ? all : null);
        Dropped = all is null ? null : new Problem("UnsupportedValue", "Dropped Rule: " + all.Message);
    }

    /// <summary>In the order of the rules.</summary>
    public List<Route> Routes { get; } = [];

    /// <summary>The ports of Services that the rules lead to.</summary>
    public HashSet<Backend> Backends { get; } = [];

    /// <summary>Why the route is refused as a whole.</summary>
    public Problem? Refusal { get; }

    /// <summary>Names the rules that are refused.</summary>
    public Problem? Dropped { get; }

    /// <summary>The first reference to a backend that is invalid.</summary>
    public Problem? Unresolved { get; private set; }

    private static TextMatch PathOf(RouteMatch match) => match.Path switch
    {
        null when GrpcMatches.MethodOf(match) is { } method => GrpcMatches.PathOf(method),
        null or { Type: null or "PathPrefix" } => TextMatch.PathPrefix(match.Path?.Value ?? "/"),
        { Type: "Exact" } => TextMatch.ExactPath(match.Path.Value ?? "/"),
        _ => ValueOf(match.Path),
    };

    private static RequestMatch MatchOf(RouteMatch match) => new(PathOf(match))
    {
        Method = match.Method is { ValueKind: JsonValueKind.String } name ? name.GetString() : null,
        Headers = [.. match.Headers.DistinctBy(h => h.Name, StringComparer.OrdinalIgnoreCase).Select(h => (h.Name, ValueOf(h)))],
        Query = [.. match.QueryParams.DistinctBy(q => q.Name).Select(q => (q.Name, ValueOf(q)))],
    };

    /// <summary>Covers all that an unsupported match can mean: it leaves out the conditions that cannot be checked.</summary>
    private static RequestMatch Widened(RouteMatch match)
    {
        var hasPath = RuleSupport.ProblemOf(new RouteMatch { Path = match.Path }) is null;
        var supported = MatchOf(match with
        {
            Path = hasPath ? match.Path : null,
            Method = RuleSupport.ProblemOf(new RouteMatch { Method = match.Method }) is null ? match.Method : null,
            Headers = [.. match.Headers.Where(IsSupported)],
            QueryParams = [.. match.QueryParams.Where(IsSupported)],
        });
        return hasPath ? supported : supported with { Path = RefusedPaths.MatchOf(null, match.Path?.Value?.TrimStart('^') ?? "") };

        static bool IsSupported(ValueMatch value) => RuleSupport.ProblemOf(new RouteMatch { Headers = [value] }) is null;
    }

    private static TextMatch ValueOf(ValueMatch match) => match.Type == "RegularExpression"
        ? new TextMatch(MatchKind.Pattern, match.Value ?? "", new ValuePattern(RuleSupport.Anchored(match)))
        : new TextMatch(MatchKind.Exact, match.Value ?? "");

    private static CorsPolicy? CorsOf(IEnumerable<RouteFilter> filters) =>
        filters.LastOrDefault(filter => filter.Type == "CORS")?.Cors is not { } cors ? null
            : new(new(cors.AllowOrigins, cors.AllowMethods, cors.AllowHeaders, cors.ExposeHeaders, cors.AllowCredentials == true,
                cors.MaxAge ?? DefaultCorsSeconds));

    private static TimeSpan? LimitOf(string? text) => RuleSupport.DurationOf(text) is { Ticks: > 0 } limit ? limit : null;

    private void Add(RouteRule rule, bool isRefused)
    {
        List<Target> targets = [.. rule.BackendRefs.Select(backend => TargetOf(rule, backend))];
        if (targets.Count == 0) targets.Add(TargetOf(rule.Filters, null));
        var ofRequest = LimitOf(rule.Timeouts?.Request);
        var ofAttempt = LimitOf(rule.Timeouts?.BackendRequest);
        var retry = rule.Retry is not { } wanted ? null
            : new RetryPolicy(wanted.Attempts ?? 1, wanted.Codes, RuleSupport.DurationOf(wanted.Backoff) ?? DefaultBackoff, ofAttempt);
        var source = new RouteSource(_route.Kind!, _route.Namespace, _route.Name);
        foreach (var match in rule.Matches.DefaultIfEmpty(new RouteMatch()).Where(m => RuleSupport.ProblemOf(m) is null))
        {
            Routes.Add(new Route(MatchOf(match), isRefused ? [] : targets)
            {
                Timeout = retry is null ? new[] { ofRequest, ofAttempt }.Min() : ofRequest,
                Retry = retry,
                IsRefusal = isRefused,
                Source = source,
            });
        }

        // A filter may be a guard, so its requests must not reach a broader rule even if it is not known exactly which they are.
        if (rule.Filters.Count == 0 && rule.BackendRefs.All(backend => backend.Filters.Count == 0))
        {
            return;
        }

        foreach (var match in rule.Matches.Where(m => RuleSupport.ProblemOf(m) is not null))
            Routes.Add(new Route(Widened(match), []) { IsRefusal = true, Source = source });
    }

    private Target TargetOf(RouteRule rule, BackendRef reference) =>
        TargetOf([.. rule.Filters, .. reference.Filters], Resolve(reference)) with { Weight = Math.Max(0, reference.Weight ?? 1) };

    /// <summary>gRPC clients take 503 for the status <c>UNAVAILABLE</c>.</summary>
    private Target TargetOf(IReadOnlyList<RouteFilter> filters, Backend? backend) => new(backend)
    {
        Filters = filters,
        Cors = CorsOf(filters),
        Mirrors = [.. filters.Where(filter => filter.Type == "RequestMirror").Select(MirrorOf).OfType<Mirror>()],
        ErrorStatus = _route.Kind == "GRPCRoute" ? StatusCodes.Status503ServiceUnavailable : StatusCodes.Status500InternalServerError,
    };

    /// <summary>Null if its backend is invalid. The requests are then served without a copy.</summary>
    private Mirror? MirrorOf(RouteFilter filter)
    {
        var mirror = filter.RequestMirror;
        if (mirror?.BackendRef is null || Resolve(mirror.BackendRef) is not { } backend) return null;

        var fraction = mirror.Fraction ?? new Fraction { Numerator = mirror.Percent ?? 100 };
        return new Mirror(backend, (double)fraction.Numerator / (fraction.Denominator ?? 100));
    }

    /// <summary>Null if the backend must get no requests.</summary>
    private Backend? Resolve(BackendRef reference)
    {
        var (backend, problem) = Find(reference);
        Unresolved ??= problem;
        if (backend is null) return null;

        Backends.Add(backend);
        return _secure(_route.Kind == "GRPCRoute" ? backend with { IsHttp2 = true } : backend);
    }

    private (Backend?, Problem?) Find(BackendRef reference)
    {
        var ns = reference.Namespace ?? _route.Namespace;
        if (reference is not { Group: "", Kind: null or "Service" })
            return (null, new("InvalidKind", $"unsupported kind of backend: {reference.Group}/{reference.Kind}"));
        if (!GatewayApi.MayRefer(_state.Demand.Grants, (_route.Kind!, _route.Namespace), ("Service", ns, reference.Name)))
            return (null, Problem.NotPermitted("Service", ns, reference.Name));

        var (backend, problem) = _state.FindBackend(ns, reference.Name, reference.Port, null, _route.Kind == "UDPRoute" ? "UDP" : "TCP");

        // The name could lead back to the gateway, and only HTTP has a header that shows such a loop.
        var isHttp = _route.Kind is "HTTPRoute" or "GRPCRoute";
        if (!isHttp && backend?.ExternalAddress is not null)
            return (null, new("InvalidKind", $"Service {backend.Service}: a {_route.Kind} cannot lead to an ExternalName"));

        // Requests could otherwise be sent unencrypted to a server that expects an encrypted protocol.
        return isHttp && backend?.UnknownProtocol is { } protocol
            ? (null, new("UnsupportedProtocol", $"Service {backend.Service}: unsupported appProtocol: {protocol}"))
            : (backend, problem);
    }
}
