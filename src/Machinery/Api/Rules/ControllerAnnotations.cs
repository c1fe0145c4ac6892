using System.Buffers.Binary;
using System.Net.Sockets;
using System.Text.RegularExpressions;
using IPNetwork = System.Net.IPNetwork;

namespace MiniKube.Machinery.Api.Rules;

/// <summary>What is lost if an annotation is not honored.</summary>
internal enum AnnotationEffect
{
    /// <summary>It is not meant for an Ingress controller, or asks for what the gateway does anyway.</summary>
    None,

    /// <summary>The same clients reach the same Service over the same protocols.</summary>
    Harmless,

    /// <summary>It is about access, encryption or routing, or is unknown.</summary>
    Rule,
}

/// <summary>Judges the annotations of other Ingress controllers. Each is a rule unless it is listed here. The lists have names without
/// their prefixes, because the controllers largely share them.</summary>
internal static partial class ControllerAnnotations
{
    private const RegexOptions Options = RegexOptions.IgnorePatternWhitespace | RegexOptions.ExplicitCapture;

    /// <param name="annotations">All those of the object.</param>
    public static AnnotationEffect EffectOf(string key, IReadOnlyDictionary<string, string> annotations)
    {
        var name = NameOf(key);
        var value = annotations.GetValueOrDefault(key)?.Trim() ?? "";
        if (value.Length == 0 || !IsForController(key) || HasNoEffect(name, value) || IsDisabled(key, annotations))
        {
            return AnnotationEffect.None;
        }

        var isHarmless = SnippetName().IsMatch(name) ? ConfigurationSnippets.IsHarmless(key, value) : HarmlessName().IsMatch(name);
        return isHarmless ? AnnotationEffect.Harmless : AnnotationEffect.Rule;
    }

    private static bool IsForController(string key) => ControllerPrefix().IsMatch(key) || UnmistakableName().IsMatch(NameOf(key));

    /// <summary>Without the prefix, in lower case, and with dashes between its words.</summary>
    private static string NameOf(string key) => key[(key.IndexOf('/') + 1)..].ToLowerInvariant().Replace('_', '-').Replace('.', '-');

    public static bool IsOff(string value) =>
        value.Trim().ToLowerInvariant() is "off" or "none" or "false" or "f" or "0" or "no" or "disabled" or "[]" or "{}";

    private static bool HasNoEffect(string name, string value)
    {
        if (AllowListName().IsMatch(name))
        {
            return AllowsEveryone(value);
        }

        return (SwitchName().IsMatch(name) && IsOff(value)) || OwnBehavior().IsMatch($"{name}={value.ToLowerInvariant()}");
    }

    /// <summary>Whether another annotation switches the feature off.</summary>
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
            if (System.Net.IPAddress.TryParse(item, out _))
            {
                continue;
            }

            if (!IPNetwork.TryParse(item, out var range))
            {
                return false;
            }

            if (range.BaseAddress.AddressFamily == AddressFamily.InterNetwork)
            {
                ranges.Add((BinaryPrimitives.ReadUInt32BigEndian(range.BaseAddress.GetAddressBytes()), 1L << (32 - range.PrefixLength)));
            }
        }

        return ranges.Order().Aggregate(0L, (end, r) => r.First <= end ? Math.Max(end, r.First + r.Count) : end) > uint.MaxValue;
    }

    /// <summary>Matches a whole key. Those of Traefik 1 and of early Kong have dots, but no slash.</summary>
    [GeneratedRegex("""
        ^(?=[^/]*\.) [^/]* \b( ingress | nginx | traefik | haproxy | konghq | apisix | higress | projectcontour | contour\.heptio | pomerium
            | zalando | router?\.openshift | getambassador | ngrok | caddy | citrix | netscaler | bunkerweb | gravitee | tyk\.io | f5\.com
            | solo\.io | envoyproxy | alb | ako\.vmware | voyager | networking\.gke\.io )\b
        | ^kubernetes\.io/( ingress\.(?!class$) | elb\. ) | ^(beta\.)?cloud\.google\.com/backend-config$
        """, Options)]
    private static partial Regex ControllerPrefix();

    /// <summary>Names that count with any prefix, because several controllers let users choose theirs.</summary>
    [GeneratedRegex("""
        ^( auth-(type|url|secret|tls-secret) | basic-auth(-secret)? | (white|allow|deny|black|block)list-source-range
        | (configuration|server)-snippet | ssl-passthrough | proxy-ssl-verify | rewrite-target )$
        """, Options)]
    private static partial Regex UnmistakableName();

    /// <summary>By line: time and size; rates; the choice among a Service's pods; response headers; telemetry; error pages and redirect
    /// codes; details that do nothing without a rule; and what controllers note for themselves.</summary>
    [GeneratedRegex("""
        ^(?!(actions|conditions|headers)-)
            .*\b( timeouts? | buffers? | buffering | body-size | file-size | keep-?alives? | retry | retries | next-upstream )\b
        | ^( proxy-http-version | connection-proxy-header | http2-push-preload | (allow-)?websockets?(-(services|routes))? | gzip.*
        | limit-.* | rate-limit.* | (pod-)?maxconn.* | max-(conns?|connections|fails|requests|pending-requests).*
        | affinity.* | session-(cookie|affinity).* | (service-)?sticky.* | cookie-(based-affinity|persistence).* | upstream-hash-by.*
            | load-balanc(e|ing.*) | lb-method | balance(-algorithm)? | backend-loadbalancer.* | service-(upstream|nativelb|nodeportlb)
            | use-cluster-ip | target-(type|group-attributes) | check(-http|-interval)? | health-?(check|probe).* | success-codes
            | healthy-threshold-count | unhealthy-threshold-count | connection-draining
        | (enable-)?cors(-.*)? | hsts(-.*)? | custom-(response-)?headers | frame-deny | content-security-policy | referrer-policy
            | content-type-nosniff | browser-xss-filter | server-tokens | proxy-(cookie|redirect)-(domain|path|from|to)
        | enable-(access-log|rewrite-log|opentelemetry|opentracing|influxdb) | (opentelemetry|opentracing|influxdb|router-observability)-.*
        | custom-http-errors | default-backend | disable-proxy-intercept-errors | preserve-trailing-slash | use-port-in-redirects
            | relative-redirects | (ssl|https|permanent|temporal)-redirect(-status)?-code
        | canary-.+ | auth-(realm | method | cache-.* | tls-(verify-depth|error-page)) | proxy-ssl-verify-depth
        | ingress-(provider|global-static-ip-name) | backends | url-map | static-ip | (https-)?(forwarding-rule|target-proxy) | tags
            | load-balancer-(name|attributes) | group-name )$
        """, Options)]
    private static partial Regex HarmlessName();

    /// <summary>Rules that can be switched off. For other names, "false" can be the stricter value, as in <c>allow-http</c>.</summary>
    [GeneratedRegex("""
        ^( enable-(global-auth|modsecurity|owasp-core-rules|cors) | auth-(type|tls-verify-client) | canary | strip-path | secure-backends
        | ssl-passthrough | (proxy|server)-ssl(-verify|-server-name)? | from-to-www-redirect | use-regex | use-private-ip | hsts )$
        | (deny|black|block)-?list
        """, Options)]
    private static partial Regex SwitchName();

    [GeneratedRegex(@"^( (white|allow)-?list(-source-range)? | ip-(white|allow)list | inbound-cidrs )$", Options)]
    private static partial Regex AllowListName();

    /// <summary>As <c>name=value</c>: settings that describe what the gateway does anyway.</summary>
    [GeneratedRegex("""
        ^( (preserve-host | (service-)?pass-?host-?header | allow-public-unauthenticated-access | forwarded-for)=true
        | (backend-protocol | protocol | service-serversscheme)=http | scheme=internet-facing | ip-address-type=.*
        | listen-ports=.*"http"\s*:\s*80\b.* | mutual-authentication=(?!.*(verify|passthrough)).* | ssl-redirect-port=443
        | router-tls-options=default(@file)? | router-pathmatcher=pathprefix | tls-minimum-protocol-version=1\.2
        | ssl-protocols=tlsv1\.2\s+tlsv1\.3 | mergeable-ingress-type=(master|minion) )$
        """, Options | RegexOptions.Singleline)]
    private static partial Regex OwnBehavior();

    [GeneratedRegex("snippet | ^config-(backend|frontend|proxy)", Options)]
    private static partial Regex SnippetName();
}
