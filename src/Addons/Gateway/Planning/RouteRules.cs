using MiniKube.Addons.Gateway.Routing;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Patterns;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Controllers.Gateways;

namespace MiniKube.Addons.Gateway.Planning;

/// <summary>The rules of an HTTPRoute as routes. A rule that is refused answers its requests with 500. Otherwise they could reach a
/// backend through a broader rule, without a filter that was meant to guard it.</summary>
internal sealed class RouteRules
{
    private readonly HttpRoute _route;
    private readonly ClusterState _state;

    public RouteRules(HttpRoute route, ClusterState state)
    {
        (_route, _state) = (route, state);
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

    /// <summary>Why the route is refused as a whole.</summary>
    public Problem? Refusal { get; }

    /// <summary>Names the rules that are refused.</summary>
    public Problem? Dropped { get; }

    /// <summary>The first reference to a backend that is invalid.</summary>
    public Problem? Unresolved { get; private set; }

    private static RequestMatch MatchOf(RouteMatch match) => new(match.Path switch
    {
        null or { Type: null or "PathPrefix" } => TextMatch.PathPrefix(match.Path?.Value ?? "/"),
        { Type: "Exact" } => TextMatch.ExactPath(match.Path.Value ?? "/"),
        _ => ValueOf(match.Path),
    })
    {
        Method = match.Method,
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
            Headers = [.. match.Headers.Where(IsSupported)],
            QueryParams = [.. match.QueryParams.Where(IsSupported)],
        });
        return hasPath ? supported : supported with { Path = RefusedPaths.MatchOf(null, match.Path?.Value?.TrimStart('^') ?? "") };

        static bool IsSupported(ValueMatch value) => RuleSupport.ProblemOf(new RouteMatch { Headers = [value] }) is null;
    }

    private static TextMatch ValueOf(ValueMatch match) => match.Type == "RegularExpression"
        ? new TextMatch(MatchKind.Pattern, match.Value ?? "", new ValuePattern(RuleSupport.Anchored(match)))
        : new TextMatch(MatchKind.Exact, match.Value ?? "");

    private void Add(RouteRule rule, bool isRefused)
    {
        List<Target> targets = [.. rule.BackendRefs.Select(backend => TargetOf(rule, backend))];
        if (targets.Count == 0) targets.Add(new Target(null) { Filters = rule.Filters });
        var timeout = new[] { rule.Timeouts?.Request, rule.Timeouts?.BackendRequest }.Select(RuleSupport.DurationOf)
            .Where(duration => duration > TimeSpan.Zero).Min();
        var source = new RouteSource("HTTPRoute", _route.Namespace, _route.Name);
        foreach (var match in rule.Matches.DefaultIfEmpty(new RouteMatch()).Where(m => RuleSupport.ProblemOf(m) is null))
            Routes.Add(new Route(MatchOf(match), isRefused ? [] : targets) { Timeout = timeout, IsRefusal = isRefused, Source = source });

        // A filter may be a guard, so its requests must not reach a broader rule even if it is not known exactly which they are.
        if (rule.Filters.Count == 0 && rule.BackendRefs.All(backend => backend.Filters.Count == 0))
        {
            return;
        }

        foreach (var match in rule.Matches.Where(m => RuleSupport.ProblemOf(m) is not null))
            Routes.Add(new Route(Widened(match), []) { IsRefusal = true, Source = source });
    }

    private Target TargetOf(RouteRule rule, BackendRef reference)
    {
        var (backend, problem) = Resolve(reference);
        Unresolved ??= problem;
        return new Target(backend) { Weight = Math.Max(0, reference.Weight ?? 1), Filters = [.. rule.Filters, .. reference.Filters] };
    }

    private (Backend?, Problem?) Resolve(BackendRef reference)
    {
        var ns = reference.Namespace ?? _route.Namespace;
        if (reference is not { Group: "", Kind: null or "Service" })
            return (null, new("InvalidKind", $"unsupported kind of backend: {reference.Group}/{reference.Kind}"));
        if (!GatewayApi.MayRefer(_state.Demand.Grants, ("HTTPRoute", _route.Namespace), ("Service", ns, reference.Name)))
            return (null, new("RefNotPermitted", $"no ReferenceGrant permits the reference to Service {ns}/{reference.Name}"));

        var (backend, problem) = _state.FindBackend(ns, reference.Name, reference.Port);
        var unsupported = backend is null ? null : WhyUnsupported(backend);
        return unsupported is null ? (backend, problem) : (null, new("UnsupportedProtocol", unsupported));
    }

    /// <summary>Without these checks, requests could be sent unencrypted, or to a server whose identity was to be verified.</summary>
    private string? WhyUnsupported(Backend backend)
    {
        var policy = _state.TlsPolicies.Where(p => p.AppliesTo(backend)).Min(p => p.Key);
        if (policy is not null)
        {
            return $"Service {backend.Service} gets no requests, because the gateway does not support its BackendTLSPolicy {policy}";
        }

        return backend.UnknownProtocol is null ? null : $"Service {backend.Service}: unsupported appProtocol: {backend.UnknownProtocol}";
    }
}
