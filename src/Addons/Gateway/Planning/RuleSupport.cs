using MiniKube.Addons.Gateway.Routing;
using MiniKube.Machinery.Api.Patterns;
using MiniKube.Machinery.Formats;

namespace MiniKube.Addons.Gateway.Planning;

/// <summary>Finds what a rule of a route asks for that is not supported, or not valid.</summary>
internal static class RuleSupport
{
    private const string Reason = "UnsupportedValue";

    /// <summary>The timers of .NET take up to 49 days.</summary>
    private static readonly TimeSpan MaxTimeout = TimeSpan.FromDays(30);

    public static Problem? ProblemOf(RouteRule rule) => Problem.OfUnknown(Reason, [rule, rule.Timeouts, rule.Retry, .. rule.BackendRefs])
        ?? First(rule.Matches.Select(ProblemOf))
        ?? First(rule.BackendRefs.Select(b => b.Filters).Append([]).Select(own => ProblemOf([.. rule.Filters, .. own], rule)))
        ?? First(new[] { rule.Timeouts?.Request, rule.Timeouts?.BackendRequest, rule.Retry?.Backoff }
            .Select(text => text is not null && DurationOf(text) is null ? Unsupported("duration", text) : null));

    public static Problem? ProblemOf(RouteMatch match) =>
        Problem.OfUnknown(Reason, [match, match.Path, .. match.Headers, .. match.QueryParams])
        ?? (match.Path is null or { Type: "PathPrefix" } ? null : ProblemOf(match.Path))
        ?? (GrpcMatches.MethodOf(match) is { } method ? ProblemOf(method) : null)
        ?? First(match.Headers.Concat(match.QueryParams).Select(ProblemOf));

    /// <summary>The regular expression of a match, which must cover the whole value.</summary>
    public static string Anchored(ValueMatch match) => $"^(?:{match.Value})$";

    public static TimeSpan? DurationOf(string? text) =>
        text is not null && GoDuration.TryParse(text, out var duration) && duration <= MaxTimeout ? duration : null;

    private static Problem? First(IEnumerable<Problem?> problems) => problems.FirstOrDefault(p => p is not null);

    private static Problem Unsupported(string what, object? value) => new(Reason, $"unsupported {what}: {value}");

    private static Problem? ProblemOf(GrpcMethod method) => Problem.OfUnknown(Reason, method)
        ?? First(new[] { method.Service, method.Method }.Select(name => ProblemOf(new ValueMatch { Type = method.Type, Value = name })));

    private static Problem? ProblemOf(ValueMatch match) => match.Type switch
    {
        null or "Exact" => null,
        "RegularExpression" => (new ValuePattern(match.Value ?? "").Complaint ?? new ValuePattern(Anchored(match)).Complaint) is { } error
            ? new Problem(Reason, error) : null,
        _ => Unsupported("type of match", match.Type),
    };

    private static Problem? ProblemOf(List<RouteFilter> filters, RouteRule rule) =>
        filters.Count(f => f.Type is "RequestRedirect" or "URLRewrite") > 1
            ? new Problem("IncompatibleFilters", "a request can have only one filter RequestRedirect or URLRewrite")
            : First(filters.Select(filter => filter switch
            {
                { Type: "RequestHeaderModifier", RequestHeaderModifier: { } headers } => ProblemOf(headers),
                { Type: "ResponseHeaderModifier", ResponseHeaderModifier: { } headers } => ProblemOf(headers),
                { Type: "RequestRedirect", RequestRedirect: { } url } => ProblemOf(url, rule),
                { Type: "URLRewrite", UrlRewrite: { } url } => ProblemOf(url, rule),
                { Type: "RequestMirror", RequestMirror: { } mirror } => Problem.OfUnknown(Reason, mirror, mirror.BackendRef),
                { Type: "CORS", Cors: { } cors } => Problem.OfUnknown(Reason, cors),
                _ => Unsupported("filter", filter.Type),
            }));

    private static Problem? ProblemOf(HeaderFilter filter) => Problem.OfUnknown(Reason, filter)
        ?? First(filter.Set.Concat(filter.Add).Select(h => h.Value.All(c => c is '\t' or (>= ' ' and <= '~')) ? null
            : new Problem(Reason, $"the value of header {h.Name} must be printable ASCII")))
        ?? First(filter.Set.Concat(filter.Add).Select(h => h.Name).Concat(filter.Remove)
            .Select(name => IsFraming(name) ? Unsupported("change of header", name) : null));

    /// <summary>Connections are shared by the requests of several routes, so a route must not change where a message ends.</summary>
    private static bool IsFraming(string header) =>
        header.ToLowerInvariant() is "content-length" or "transfer-encoding" or "connection" or "upgrade";

    private static Problem? ProblemOf(UrlFilter url, RouteRule rule) => url switch
    {
        { Scheme: not (null or "http" or "https") } => Unsupported("scheme", url.Scheme),
        { StatusCode: not (null or 301 or 302 or 303 or 307 or 308) } => Unsupported("statusCode", url.StatusCode),
        { Path.Type: not ("ReplaceFullPath" or "ReplacePrefixMatch") } => Unsupported("type of path", url.Path.Type),
        { Path.Type: "ReplacePrefixMatch" } when rule.Matches.Any(m => m.Path?.Type is not (null or "PathPrefix")) =>
            new Problem(Reason, "ReplacePrefixMatch needs matches of the type PathPrefix"),
        _ => Problem.OfUnknown(Reason, url, url.Path),
    };
}
