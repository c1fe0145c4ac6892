using System.Buffers.Binary;
using System.Net.Sockets;
using System.Text.RegularExpressions;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Api.Types.Networking;
using IPNetwork = System.Net.IPNetwork;

namespace MiniKube.Machinery.Api.Rules;

/// <summary>Finds the annotations with which other Ingress controllers are asked for access control. The gateway enforces only those of
/// <see cref="NginxAccess"/>. They are recognized by the words in their names, which the controllers largely share.</summary>
public static partial class IngressAccessControl
{
    /// <summary>The reason of the event about a refused object.</summary>
    public const string Reason = "AccessControlNotEnforced";

    public const string Remedy = "If its value is invalid, correct it. Otherwise, use the class of a controller that enforces it, "
        + "or move the check into the backend and remove the annotation. Without the annotation, everyone can reach the backend";

    /// <summary>In <c>spec.controller</c> of the gateway's IngressClasses.</summary>
    public const string ControllerName = "mk.dev/gateway";

    private const RegexOptions Options = RegexOptions.IgnorePatternWhitespace | RegexOptions.ExplicitCapture;

    /// <summary>The Ingresses that the gateway is responsible for, by their class or by default.</summary>
    public static IReadOnlyList<Ingress> OfGateway(IReadOnlyCollection<IngressClass> classes, IEnumerable<Ingress> ingresses)
    {
        var own = classes.Where(c => c.Spec?.Controller == ControllerName).Select(c => c.Name).ToHashSet(StringComparer.Ordinal);
        var defaults = classes.Where(c => c.Annotations.GetValueOrDefault("ingressclass.kubernetes.io/is-default-class") == "true")
            .ToList();
        var isDefault = own.Count > 0 && (defaults.Count == 0 || defaults.Exists(c => own.Contains(c.Name)));
        return [.. ingresses.Where(i => ClassOf(i) is { } name ? own.Contains(name) : isDefault)];
    }

    /// <summary>Null if the Ingress names no class.</summary>
    public static string? ClassOf(Ingress ingress) =>
        ingress.Spec?.IngressClassName ?? ingress.Annotations.GetValueOrDefault("kubernetes.io/ingress.class");

    /// <summary>The keys of its own annotations that ask for access control that the gateway lacks, sorted.</summary>
    public static IReadOnlyList<string> Unenforced(Ingress ingress) =>
        [.. Unenforced(ingress.Annotations).Except(NginxAccess.Of(ingress).Keys)];

    /// <summary>Only some controllers read the annotations of a backend.</summary>
    public static IReadOnlyList<string> Unenforced(Service service) =>
        [.. Unenforced(service.Annotations).Where(key => ReadFromServices().IsMatch(key))];

    public static IReadOnlyList<string> Unenforced(IReadOnlyDictionary<string, string> annotations) =>
        [.. annotations.Where(a => Restricts(a.Key, a.Value) && !IsDisabled(a.Key, annotations)).Select(a => a.Key)
            .Order(StringComparer.Ordinal)];

    /// <summary>Why Ingresses are not served, by their keys: for their own annotations, for those of their Services, or for those that
    /// they would inherit from another Ingress.</summary>
    /// <param name="ingresses">All those <see cref="OfGateway"/>.</param>
    /// <param name="findService">Takes <c>namespace/name</c>.</param>
    public static IReadOnlyDictionary<string, string> Refusals(IReadOnlyCollection<Ingress> ingresses, Func<string, Service?> findService)
    {
        var guarded = ingresses.Select(i => (Ingress: i, Keys: Unenforced(i.Annotations))).Where(g => g.Keys.Count > 0).ToList();
        var byHost = guarded.SelectMany(g => HostsOf(g.Ingress).Select(host => (host, g))).ToLookup(x => x.host, x => x.g);
        Dictionary<string, string> refusals = new(StringComparer.Ordinal);
        foreach (var ingress in ingresses)
        {
            var ofServices = ServicesOf(ingress).Select(findService).OfType<Service>()
                .SelectMany(service => Unenforced(service).Select(key => $"{key} of Service {service.Key}"));
            var inherited = HostsOf(ingress).SelectMany(host => byHost[host]).Where(g => g.Ingress.Key != ingress.Key)
                .SelectMany(g => g.Keys.Where(k => Inherits(ingress, g.Ingress, k)).Select(k => $"{k} of Ingress {g.Ingress.Key}"));
            List<string> causes = [.. Unenforced(ingress), .. ofServices];
            if (causes.Count == 0) causes.AddRange(inherited.Take(1));
            if (causes.Count > 0) refusals[ingress.Key] = string.Join("; ", [Explain(causes), .. NginxAccess.Of(ingress).Errors]);
        }

        return refusals;
    }

    public static string Explain(IEnumerable<string> annotations) =>
        $"the gateway does not enforce the access control that an annotation asks for: {string.Join(", ", annotations)}";

    /// <summary>Whether it is meant to take a share of the requests of another Ingress, under that one's settings.</summary>
    public static bool IsCanary(Ingress ingress) =>
        ingress.Annotations.Any(a => a.Key.EndsWith("/canary", StringComparison.Ordinal) && !IsOff(a.Value));

    private static IEnumerable<string> HostsOf(Ingress ingress) =>
        (ingress.Spec?.Rules ?? []).Select(r => r.Host ?? "").DefaultIfEmpty("").Distinct();

    private static IEnumerable<(string Host, string Path)> PathsOf(Ingress ingress) => (ingress.Spec?.Rules ?? [])
        .SelectMany(r => (r.Http?.Paths ?? []).Select(p => (r.Host ?? "", (p.Path ?? "").TrimEnd('/') + "/"))).DefaultIfEmpty(("", "/"));

    private static IEnumerable<string> ServicesOf(Ingress ingress) => (ingress.Spec?.Rules ?? []).SelectMany(r => r.Http?.Paths ?? [])
        .Select(p => p.Backend?.Service?.Name).Append(ingress.Spec?.DefaultBackend?.Service?.Name).OfType<string>().Distinct()
        .Select(name => $"{ingress.Namespace}/{name}");

    /// <summary>For two Ingresses that share a host. ACME challenges are public, and certificates would expire without them.</summary>
    private static bool Inherits(Ingress ingress, Ingress from, string key)
    {
        if (IsCanary(from) || PathsOf(ingress).All(p => p.Path.StartsWith("/.well-known/acme-challenge/", StringComparison.Ordinal)))
            return false;
        return WholeHost().IsMatch(key) || from.Annotations.GetValueOrDefault("nginx.org/mergeable-ingress-type") == "master"
            || (IsCanary(ingress) && PathsOf(ingress)
                .Any(own => PathsOf(from).Any(p => p.Host == own.Host && own.Path.StartsWith(p.Path, StringComparison.Ordinal))));
    }

    private static bool Restricts(string key, string value)
    {
        var slash = key.IndexOf('/');
        var name = key[(slash + 1)..].ToLowerInvariant().Replace('_', '-').Replace('.', '-');
        if (string.IsNullOrWhiteSpace(value) || !(Controller().IsMatch(slash < 0 ? key : key[..slash]) || Unmistakable().IsMatch(name)))
            return false;
        return name switch
        {
            "allow-public-unauthenticated-access" => IsOff(value),
            "mutual-authentication" => !IsOff(value) && VerifyingMode().IsMatch(value),
            "router-tls-options" => value is not ("default" or "default@file"),
            _ when Expression().IsMatch(name) => RestrictingTerm().IsMatch(value),
            _ when Snippet().IsMatch(name) => StatementsOf(value).Any(statement => RestrictingStatement().IsMatch(statement)),
            _ when Detail().IsMatch(name) => false,
            _ when DenyList().IsMatch(name) => !IsOff(value),
            _ when AllowList().IsMatch(name) => !AllowsEveryone(value),
            _ => (Credentials().IsMatch(name) || Opaque().IsMatch(name)) && !IsOff(value),
        };
    }

    private static bool IsOff(string? value) =>
        value?.Trim().ToLowerInvariant() is "off" or "none" or "false" or "no" or "disabled" or "[]" or "{}";

    /// <summary>Whether the annotation has no effect because another one switches its feature off.</summary>
    private static bool IsDisabled(string key, IReadOnlyDictionary<string, string> annotations)
    {
        var prefix = key[..(key.IndexOf('/') + 1)];
        return key[prefix.Length..] switch
        {
            "auth-tls-secret" => annotations.GetValueOrDefault(prefix + "auth-tls-verify-client") == "off",
            "auth-idp-oidc" or "auth-idp-cognito" => annotations.GetValueOrDefault(prefix + "auth-type") == "none",
            _ => false,
        };
    }

    /// <summary>Whether the ranges cover all of IPv4. Anything else in the list could be an exception, or the name of a list.</summary>
    private static bool AllowsEveryone(string value)
    {
        List<(long First, long Count)> ranges = [];
        foreach (var item in value.Split([',', ' ', '\t', '\r', '\n', '[', ']', '"'], StringSplitOptions.RemoveEmptyEntries))
        {
            if (System.Net.IPAddress.TryParse(item, out _)) continue;
            if (!IPNetwork.TryParse(item, out var range)) return false;
            if (range.BaseAddress.AddressFamily == AddressFamily.InterNetwork)
                ranges.Add((BinaryPrimitives.ReadUInt32BigEndian(range.BaseAddress.GetAddressBytes()), 1L << (32 - range.PrefixLength)));
        }

        return ranges.Order().Aggregate(0L, (end, r) => r.First <= end ? Math.Max(end, r.First + r.Count) : end) > uint.MaxValue;
    }

    /// <summary>Reads the text both as NGINX does, and as HAProxy does, whose statements end with the line.</summary>
    private static IEnumerable<string> StatementsOf(string snippet)
    {
        var lines = snippet.ToLowerInvariant().Split('\n', StringSplitOptions.TrimEntries).Where(line => !line.StartsWith('#')).ToList();
        return lines.Append(string.Join(' ', lines)).SelectMany(text => text.Split([';', '{', '}'], StringSplitOptions.TrimEntries));
    }

    [GeneratedRegex("""
        ingress | nginx | traefik | haproxy | konghq | apisix | higress | contour | pomerium | zalando | openshift | ambassador | ngrok
        | caddy | citrix | netscaler | bunkerweb | gravitee | tyk\.io | f5\.com | solo\.io | envoyproxy | alb\. | cloud\.google | gke\.io
        | azure | ^kubernetes\.io$
        """, Options)]
    private static partial Regex Controller();

    /// <summary>Names that count with any prefix, because several controllers let users choose theirs.</summary>
    [GeneratedRegex("""
        ^( auth-(type|url|secret|tls-secret) | basic-auth(-secret)? | (white|allow|deny|black|block)list-source-range
        | (configuration|server)-snippet )$
        """, Options)]
    private static partial Regex Unmistakable();

    [GeneratedRegex(@"konghq | haproxy | traefik | ngrok | cloud\.google\.com/backend-config | ^(alb\.)?ingress\.kubernetes\.io/", Options)]
    private static partial Regex ReadFromServices();

    [GeneratedRegex(@"auth-tls- | client-ca | server-snippet | tls\.options | mutual-auth | ssl-profile | /domain-", Options)]
    private static partial Regex WholeHost();

    /// <summary>Settings that restrict nobody by themselves: details of a login, exemptions, and credentials for the backend.</summary>
    [GeneratedRegex("""
        \b( cors | limit | ratelimit | realm | cache | keepalive | session | scope | upstream | proxy-ssl | pass | x-forwarded-for
        | access-control-(allow|expose|max) | error-page | verify-depth | secret-type | set-cookie | on-unauthenticated | no-auth )\b
        | -headers?(-field)?$ | ^auth-(method|ssl-verify|request-redirect)$ | ^client-cert$ | ^actions- | frame-deny | content-security
        """, Options)]
    private static partial Regex Detail();

    [GeneratedRegex(@"(deny|black|block)-?list | \b(deny|denied|block|blocked)\b", Options)]
    private static partial Regex DenyList();

    [GeneratedRegex(@"(white|allow)-?list | source-?range | inbound-cidrs | \ballow(ed)?-(ips?|cidrs?|sources?)\b", Options)]
    private static partial Regex AllowList();

    [GeneratedRegex("""
        auth[nz2]?\b | \b( authenticat\w+ | authoriz\w+ | oidc | openid | jwt | jwks | saml | ldap | sso | iap | mtls | htpasswd | api-?key
        | client-(ca|crt|cert|certificate) | verify-client | allowed-(users|groups|domains|idp-claims) | http-allow-methods )\b
        | ^ca-secret$
        """, Options)]
    private static partial Regex Credentials();

    /// <summary>References to objects that the gateway cannot read, and that may hold access control.</summary>
    [GeneratedRegex("""
        \b( middlewares? | plugins? | policies | acl | access-control | security-groups? | (waf|security|traffic|access|protect)-policy
        | ssl-profile )\b(?!-rules) | ^( policy | modules | template | backend-config | cr-backend )$
        """, Options)]
    private static partial Regex Opaque();

    [GeneratedRegex("verify|passthrough")]
    private static partial Regex VerifyingMode();

    /// <summary>The filters and predicates of Skipper, the conditions of ALB, and the TLS profile of NetScaler.</summary>
    [GeneratedRegex("^( skipper-(filter|predicate|routes) | conditions- | frontend-sslprofile )", Options)]
    private static partial Regex Expression();

    [GeneratedRegex("""
        \b( basicAuth | oauth | secureOauth | oidc | jwt | JWT | webhook | opa | lua | mtls | Source | ClientIP | HeaderSHA256 )\w*\s*\(
        | \bstatus\(\s*40[134] | (?i: source-?ip | http-header | clientauth"\s*:\s*"enabled )
        """, Options)]
    private static partial Regex RestrictingTerm();

    [GeneratedRegex("snippet | ^config-(backend|frontend|proxy)", Options)]
    private static partial Regex Snippet();

    [GeneratedRegex("""
        ^( (deny | internal | secure_link | js_access | access_by_lua\w*)(\s|$)
        | allow\s+(?!\s | all$ | 0\.0\.0\.0/0$ | ::/0$)
        | include\s(?!.*(modsecurity|mime\.types))
        | (auth_(?!request_set)\w+ | ssl_verify_client)\s+(?!\s | ["']?off["']?$)
        | return\s+(40[13457] | 444 | 451 | 49[56])
        | if\b.*\$(remote_ | ssl_client | http_authorization | http_x_forwarded_for | http_x_real_ip | cookie_ | geoip)
        | (http|tcp)-request\s+((connection|content|session)\s+)?(deny | auth | reject | tarpit | silent-drop | lua\. | send-spoe
            | return\s+status\s+40[134])
        | (acl\s+\S+\s+)?(src\s | ssl_c_) | block\s+(if|unless) | secrule\s.*(remote_addr | deny | drop) )
        | \bhttp_auth(_group|_bearer)?\b | \bngx\.exit\b
        """, Options)]
    private static partial Regex RestrictingStatement();
}
