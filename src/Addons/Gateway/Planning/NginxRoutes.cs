using System.Text.RegularExpressions;
using Microsoft.AspNetCore.Http;
using MiniKube.Addons.Gateway.Passwords;
using MiniKube.Addons.Gateway.Routing;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Networking;

namespace MiniKube.Addons.Gateway.Planning;

/// <summary>Makes the routes of one Ingress, as its annotations for ingress-nginx ask.</summary>
internal sealed class NginxRoutes
{
    private const string Reason = "UnsupportedValue";
    private static readonly TimeSpan MaxMatchTime = TimeSpan.FromMilliseconds(500);

    /// <summary>The annotations that are honored, without their prefix. It starts with those of <see cref="NginxAccess"/>.</summary>
    private readonly HashSet<string> _known =
        ["auth-type", "auth-secret", "allowlist-source-range", "whitelist-source-range", "denylist-source-range"];

    private readonly Ingress _ingress;
    private readonly ClusterState _state;
    private readonly Route _common;
    private readonly IReadOnlyList<RouteFilter> _filters;
    private readonly string? _rewrite;
    private readonly string? _protocol;
    private readonly bool _usesRegex;
    private readonly bool _redirectsTlsHosts;

    public NginxRoutes(Ingress ingress, ClusterState state)
    {
        (_ingress, _state) = (ingress, state);
        _rewrite = Read("rewrite-target", PathRewrite.IsSupported, "have no variables other than $1 to $9");
        _usesRegex = IsOn("use-regex") || _rewrite is not null;
        _redirectsTlsHosts = IsOn("ssl-redirect");
        _protocol = OneOf("backend-protocol", "HTTP", "HTTPS", "GRPC", "GRPCS");
        _filters = [.. SetHeader("upstream-vhost", "Host"), .. SetHeader("x-forwarded-prefix", "X-Forwarded-Prefix")];
        _common = Route.To(new Target(null)) with
        {
            Source = new RouteSource("Ingress", ingress.Namespace, ingress.Name),
            Access = ReadAccess(),
            RequiresHttps = IsOn("force-ssl-redirect"),
            AppRoot = Read("app-root", path => path is ['/', _, ..] && IsLiteral(path), "be a path below /"),
        };
        var unknown = ingress.Annotations.Keys.Where(key => key.Contains("ingress.kubernetes.io/", StringComparison.Ordinal))
            .Except(_known.Select(name => NginxAccess.Prefix + name)).Order(StringComparer.Ordinal).ToList();
        if (unknown.Count > 0) Problems.Add(new(Reason, $"unsupported annotation: {string.Join(", ", unknown)}"));
    }

    /// <summary>Those of the annotations, and of the routes that have been made.</summary>
    public List<Problem> Problems { get; } = [];

    public bool IsRestricted => _common.IsRestricted;

    /// <summary>The route for <c>app-root</c>, which applies even if no path of the Ingress covers <c>/</c>.</summary>
    public Route? RootRedirect => _common.AppRoot is null ? null : _common with { Match = new RequestMatch(TextMatch.ExactPath("/")) };

    /// <summary>The route for all paths of the host.</summary>
    public Route To(string host, IngressBackend? backend) => _common with
    {
        Targets = [TargetOf(backend)],
        RequiresHttps = _common.RequiresHttps || (_redirectsTlsHosts && (_ingress.Spec?.Tls ?? [])
            .SelectMany(tls => (tls.Hosts ?? []).DefaultIfEmpty("")).Any(name => HostPattern.Intersection(name, host) == host)),
    };

    public Route To(string host, string? pathType, string path, IngressBackend? backend)
    {
        var isExact = pathType == "Exact";
        var expression = _usesRegex ? ExpressionOf(isExact ? "" : path) : null;
        var match = isExact ? TextMatch.ExactPath(path)
            : expression is not null ? new TextMatch(MatchKind.Prefix, path.TrimEnd('/')) { Expression = expression }
            : _common.Access is not null ? RefusedPaths.MatchOf(pathType, path)
            : TextMatch.PathPrefix(path);
        return To(host, backend) with
        {
            Match = new RequestMatch(match),
            Rewrite = expression is null || _rewrite is null || _rewrite == path ? null : new PathRewrite(expression, _rewrite),
        };
    }

    private static bool IsLiteral(string text) => text.All(c => c is > ' ' and <= '~' and not '$');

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

    private Target TargetOf(IngressBackend? reference)
    {
        var (backend, problem) = reference?.Service is { } service
            ? _state.FindBackend(_ingress.Namespace, service.Name, service.Port?.Number, service.Port?.Name)
            : (null, new Problem("InvalidKind", "unsupported field: backend.resource"));
        if (backend is not null && _protocol is not null)
            backend = backend with { IsHttp2 = _protocol is "GRPC" or "GRPCS", IsTls = _protocol is "HTTPS" or "GRPCS" };
        if (backend is { IsTls: true } && _ingress.Annotations.GetValueOrDefault(NginxAccess.Prefix + "proxy-ssl-verify") == "on")
            (backend, problem) = (null, new(Reason, "proxy-ssl-verify: the gateway cannot verify the certificate of a backend"));
        if (problem is not null) Problems.Add(problem);
        return new Target(backend) { ErrorStatus = StatusCodes.Status503ServiceUnavailable, Filters = _filters };
    }

    private AccessCheck? ReadAccess()
    {
        var rules = NginxAccess.Of(_ingress);
        var isMap = OneOf("auth-secret-type", "auth-file", "auth-map") == "auth-map";
        var check = new AccessCheck(rules, rules.Secret is null ? null : UsersOf(rules.Secret, isMap), Read("auth-realm") ?? "",
            OneOf("satisfy", "all", "any") == "any");
        return rules.Keys.Count == 0 ? null : check;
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

    private RouteFilter[] SetHeader(string name, string header) => Read(name, IsLiteral, "be ASCII without spaces or variables") is { } text
        ? [new() { Type = "RequestHeaderModifier", RequestHeaderModifier = new() { Set = [new() { Name = header, Value = text }] } }]
        : [];

    private bool IsOn(string name) => OneOf(name, "true", "false", "1", "0") is "true" or "1";

    private string? OneOf(string name, params string[] values)
    {
        return Find(Read(name, text => Find(text) is not null, $"be one of {string.Join(", ", values)}"));

        string? Find(string? text) => Array.Find(values, value => value.Equals(text, StringComparison.OrdinalIgnoreCase));
    }

    private string? Read(string name, Predicate<string> isValid, string requirement)
    {
        var value = Read(name);
        if (value is null || isValid(value)) return value;
        Problems.Add(new(Reason, $"annotation {NginxAccess.Prefix}{name} is ignored: it must {requirement}"));
        return null;
    }

    private string? Read(string name)
    {
        _known.Add(name);
        return _ingress.Annotations.GetValueOrDefault(NginxAccess.Prefix + name)?.Trim() is { Length: > 0 } value ? value : null;
    }
}
