using System.Text.RegularExpressions;
using Microsoft.AspNetCore.Http;
using MiniKube.Addons.Gateway.Passwords;
using MiniKube.Addons.Gateway.Routing;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Networking;

namespace MiniKube.Addons.Gateway.Planning;

/// <summary>Makes the routes of one Ingress, as its annotations ask. Most of them are those of ingress-nginx.</summary>
internal sealed class NginxRoutes
{
    private const string Reason = "UnsupportedValue";
    private static readonly TimeSpan MaxMatchTime = TimeSpan.FromMilliseconds(500);

    private readonly Ingress _ingress;
    private readonly ClusterState _state;
    private readonly IngressSettings _settings;
    private readonly Route _common;
    private readonly IReadOnlyList<RouteFilter> _filters;
    private readonly CorsPolicy? _cors;

    public NginxRoutes(Ingress ingress, IngressSettings settings, ClusterState state)
    {
        (_ingress, _settings, _state) = (ingress, settings, state);
        _filters = [.. SetHeader("Host", settings.BackendHost), .. SetHeader("X-Forwarded-Prefix", settings.ForwardedPrefix)];
        _cors = settings.Cors is null ? null : new CorsPolicy(settings.Cors);
        _common = Route.To(new Target(null)) with
        {
            Source = new RouteSource("Ingress", ingress.Namespace, ingress.Name),
            Access = ReadAccess(),
            PlainHttp = settings.PlainHttp,
            HasTlsForAllHosts = (ingress.Spec?.Tls ?? []).Any(tls => tls.Hosts is null or []),
            AppRoot = settings.AppRoot,
        };
        var ignored = IngressAccessControl.Ignored(ingress);
        if (ignored.Count > 0) Problems.Add(IgnoredAnnotations(ignored, settings));
    }

    /// <summary>Those of the annotations, and of the routes that have been made.</summary>
    public List<Problem> Problems { get; } = [];

    public bool IsRestricted => _common.IsRestricted;

    /// <summary>The route for <c>app-root</c>, which applies even if no path of the Ingress covers <c>/</c>.</summary>
    public Route? RootRedirect => _common.AppRoot is null ? null : _common with { Match = new RequestMatch(TextMatch.ExactPath("/")) };

    public static Problem IgnoredAnnotations(IEnumerable<string> keys, IngressSettings settings) =>
        new(Reason, string.Join("; ", [$"unsupported annotation: {string.Join(", ", keys)}", .. settings.Errors]));

    /// <summary>The route for all paths.</summary>
    public Route To(IngressBackend? backend, CanaryPath? canary) => Serving(backend, canary, cookiePath: "/");

    public Route To(string? pathType, string path, IngressBackend? backend, CanaryPath? canary)
    {
        var isExact = pathType == "Exact";
        var rewrite = _settings.RewriteTarget;
        var expression = _settings.UsesRegex ? ExpressionOf(isExact ? "" : path) : null;
        var match = isExact ? TextMatch.ExactPath(path)
            : expression is not null ? new TextMatch(MatchKind.Prefix, path.TrimEnd('/')) { Expression = expression }
            : _common.Access is not null ? RefusedPaths.MatchOf(pathType, path)
            : TextMatch.PathPrefix(path);
        return Serving(backend, canary, cookiePath: expression is null && match.Value.Length > 0 ? match.Value : "/") with
        {
            Match = new RequestMatch(match),
            Rewrite = expression is null || rewrite is null || rewrite == path ? null : new PathRewrite(expression, rewrite),
        };
    }

    private static RouteFilter[] SetHeader(string header, string? text) => text is null ? []
        : [new() { Type = "RequestHeaderModifier", RequestHeaderModifier = new() { Set = [new() { Name = header, Value = text }] } }];

    /// <summary>Uses the engine of .NET, because NGINX's expressions have lookarounds and groups, which ours for Go's syntax lacks. The
    /// path is escaped as those of requests are.</summary>
    private Regex? ExpressionOf(string path)
    {
        try
        {
            if (!path.Contains("[:", StringComparison.Ordinal))
                return new Regex($"^(?:{UrlPath.Escape(path)})", RegexOptions.IgnoreCase | RegexOptions.CultureInvariant, MaxMatchTime);
            Problems.Add(new(Reason, $"path {path}: classes such as [:digit:] are not supported"));
        }
        catch (RegexParseException e)
        {
            Problems.Add(new(Reason, $"path {path} is not a valid regular expression: {e.Error}"));
        }

        return null;
    }

    /// <summary>A canary has the settings of this Ingress. As in ingress-nginx, it gets no requests while its Service is missing.</summary>
    private Route Serving(IngressBackend? backend, CanaryPath? canary, string cookiePath)
    {
        var route = _common with { Targets = [TargetOf(_ingress, backend, cookiePath)] };
        if (canary is null) return route;

        var target = TargetOf(canary.Ingress, canary.Backend, cookiePath);
        var source = new RouteSource("Ingress", canary.Ingress.Namespace, canary.Ingress.Name);
        return target.Backend is null ? route : route with { Canary = new Canary(canary.Rules, target, source) };
    }

    private Target TargetOf(Ingress owner, IngressBackend? reference, string cookiePath)
    {
        var (backend, problem) = reference?.Service is { } service
            ? _state.FindBackend(owner.Namespace, service.Name, service.Port?.Number, service.Port?.Name)
            : (null, new Problem("InvalidKind", "unsupported field: backend.resource"));
        var protocol = _settings.BackendProtocol;
        if (backend is not null && protocol is not null)
            backend = backend with { IsHttp2 = protocol is "GRPC" or "GRPCS", IsTls = protocol is "HTTPS" or "GRPCS" };
        var sticky = _settings.Sticky is { } cookie ? cookie with { Path = cookie.Path ?? cookiePath } : null;
        if (backend is not null) backend = backend with { Sticky = sticky ?? backend.Sticky, HashKey = _settings.HashKey };
        if (problem is not null) Problems.Add(problem);
        return new Target(backend) { ErrorStatus = StatusCodes.Status503ServiceUnavailable, Filters = _filters, Cors = _cors };
    }

    private AccessCheck? ReadAccess()
    {
        var rules = NginxAccess.Of(_ingress);
        var users = rules.Secret is null ? null : UsersOf(rules.Secret, _settings.HasUserMap);
        return rules.Keys.Count == 0 ? null : new AccessCheck(rules, users, _settings.Realm, _settings.EitherSuffices, _settings.Login);
    }

    private UserList? UsersOf(string name, bool isMap)
    {
        var secret = _state.Certificates[(_ingress.Namespace, name)];
        var users = isMap ? secret.UserMap : secret.UserFile;
        var error = users switch
        {
            null => secret.Error,
            { IsEmpty: true } => $"Secret {_ingress.Namespace}/{name} has no users{(isMap ? "" : " in its key auth")}",
            { Unreadable: > 0 and var count } =>
                $"Secret {_ingress.Namespace}/{name}: the hash of {count} of its users is not supported. Use htpasswd -B",
            _ => null,
        };
        if (error is not null) Problems.Add(new("InvalidAuthSecret", error));
        return users is { IsEmpty: false } ? users : null;
    }
}
