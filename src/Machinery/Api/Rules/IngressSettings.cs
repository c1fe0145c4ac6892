using System.Text.RegularExpressions;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Api.Types.Networking;

namespace MiniKube.Machinery.Api.Rules;

/// <summary>What happens to a request without TLS, from the most open to the strictest.</summary>
public enum PlainHttpPolicy
{
    Serve,

    /// <summary>Except for ACME challenges.</summary>
    RedirectIfHostHasTls,

    /// <summary>Except for ACME challenges.</summary>
    Redirect,

    /// <summary>It is redirected without exception.</summary>
    NeverServe,
}

/// <summary>The annotations about routing and encryption that the gateway honors. <see cref="NginxAccess"/> has those about access.
/// An invalid one is not among the <see cref="Keys"/>, so <see cref="IngressAccessControl"/> refuses its Ingress. To support another
/// annotation, read it here.</summary>
public sealed partial class IngressSettings
{
    private const string Nginx = NginxAccess.Prefix;
    private const string OldNginx = "ingress.kubernetes.io/";
    private const string Traefik = "traefik.ingress.kubernetes.io/";

    private static readonly string[] SchemeKeys = [Traefik + "service.serversscheme", "konghq.com/protocol"];

    private readonly IReadOnlyDictionary<string, string> _annotations;
    private readonly List<string> _keys = [];
    private readonly List<string> _errors = [];

    internal IngressSettings(IReadOnlyDictionary<string, string> annotations, bool redirectsByDefault = false)
    {
        _annotations = annotations;
        RewriteTarget = Read(Nginx + "rewrite-target", HasOnlyGroups, "have no variables other than $1 to $9");
        UsesRegex = Switch(Nginx + "use-regex") == true || ValueOf(Nginx + "rewrite-target") is not null;
        AppRoot = Read(Nginx + "app-root", path => path is ['/', ..] && IsLiteral(path), "be a path without variables");
        BackendProtocol = OneOf(Nginx + "backend-protocol", "HTTP", "HTTPS", "GRPC", "GRPCS");
        BackendHost = Read(Nginx + "upstream-vhost", IsLiteral, "be ASCII without spaces or variables");
        ForwardedPrefix = Read(Nginx + "x-forwarded-prefix", IsLiteral, "be ASCII without spaces or variables");
        Realm = Read(Nginx + "auth-realm", _ => true, "") ?? "";
        HasUserMap = OneOf(Nginx + "auth-secret-type", "auth-file", "auth-map") == "auth-map";
        EitherSuffices = OneOf(Nginx + "satisfy", "all", "any") == "any";
        Sticky = ReadSticky();
        HashKey = Template(Nginx + "upstream-hash-by");
        Canary = ReadCanary();
        Login = ReadLogin();
        Cors = ReadCors();
        OnlyTls = ReadOnlyTls();
        var redirect = ReadRedirect(redirectsByDefault);
        PlainHttp = OnlyTls == true ? PlainHttpPolicy.NeverServe : redirect;
        AcceptOldSpellings();
    }

    /// <summary>A group in <see cref="RewriteTarget"/>, such as <c>$1</c>.</summary>
    [GeneratedRegex(@"\$(?<number>[1-9])|\$\{(?<number>[1-9])\}")]
    public static partial Regex RewriteGroup { get; }

    public string? RewriteTarget { get; }

    /// <summary>Whether the paths that are not exact are regular expressions.</summary>
    public bool UsesRegex { get; }

    /// <summary>Where requests for <c>/</c> are redirected.</summary>
    public string? AppRoot { get => field == "/" ? null : field; }

    /// <summary>HTTP, HTTPS, GRPC or GRPCS; null if the Service decides.</summary>
    public string? BackendProtocol { get; }

    public string? BackendHost { get; }

    public string? ForwardedPrefix { get; }

    public string Realm { get; }

    /// <summary>Whether each key of the Secret with the passwords is a user.</summary>
    public bool HasUserMap { get; }

    /// <summary>Whether a client needs only one of an allowed address and a password.</summary>
    public bool EitherSuffices { get; }

    /// <summary>True if the Ingress is meant only for port 443, false if only for port 80, and null if for both.</summary>
    public bool? OnlyTls { get; }

    public PlainHttpPolicy PlainHttp { get; }

    /// <summary>The annotations that are honored.</summary>
    internal IReadOnlyList<string> Keys => _keys;

    /// <summary>What is wrong with the invalid annotations.</summary>
    public IReadOnlyList<string> Errors => _errors;

    /// <summary>The controllers that are built on NGINX redirect named hosts with TLS by default. Traefik and others do not.</summary>
    public static IngressSettings Of(Ingress ingress)
    {
        var isForNginx = IngressAccessControl.ClassOf(ingress) == "nginx"
            || ingress.Annotations.Keys.Any(key => key.StartsWith("nginx.", StringComparison.Ordinal));
        var namesHosts = (ingress.Spec?.Rules ?? []).Any(rule => !string.IsNullOrEmpty(rule.Host));
        return new IngressSettings(ingress.Annotations, redirectsByDefault: isForNginx && namesHosts);
    }

    /// <summary>The protocol that an annotation gives all ports of the Service, as an <c>appProtocol</c>; null if there is none.</summary>
    public static string? ProtocolOf(Service service) =>
        ProtocolKeysOf(service).Select(key => service.Annotations[key]).FirstOrDefault();

    internal static IEnumerable<string> ProtocolKeysOf(Service service) =>
        SchemeKeys.Where(key => service.Annotations.GetValueOrDefault(key) is "https" or "h2c" or "grpc" or "grpcs" or "wss");

    private static bool HasOnlyGroups(string template) => !RewriteGroup.Replace(template, "").Contains('$', StringComparison.Ordinal);

    private static bool IsLiteral(string text) => text.All(c => c is > ' ' and <= '~' and not '$');

    private static string[] ItemsOf(string list) =>
        list.Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries);

    private static bool IsPlainPort(string name) => name is "web" or "http";

    private static bool IsTlsPort(string name) => name is "websecure" or "https";

    /// <summary>Traefik's other entry points are ports that the gateway does not have, such as an internal one.</summary>
    private bool? ReadOnlyTls()
    {
        var entryPoints = Read(Traefik + "router.entrypoints", HasKnownPort, "include web or websecure");
        var protocols = Read("konghq.com/protocols", HasKnownPort, "include http or https");
        var hasTlsRouter = Switch(Traefik + "router.tls") == true;
        var forbidsHttp = Switch("kubernetes.io/ingress.allow-http") == false;
        var lists = ((string?[])[entryPoints, protocols]).OfType<string>().Select(ItemsOf).ToList();
        if (hasTlsRouter || forbidsHttp || lists.Exists(ports => !ports.Any(IsPlainPort)))
        {
            return true;
        }

        return lists.Exists(ports => !ports.Any(IsTlsPort)) ? false : null;

        static bool HasKnownPort(string list) => ItemsOf(list).Any(name => IsPlainPort(name) || IsTlsPort(name));
    }

    private PlainHttpPolicy ReadRedirect(bool redirectsByDefault)
    {
        var isForced = OneOf("alb.ingress.kubernetes.io/ssl-redirect", "443") is not null;
        foreach (var key in _annotations.Keys.Where(IsForcedRedirect))
        {
            isForced |= Switch(key) == true;
        }

        var underOldName = Switch(OldNginx + "ssl-redirect");
        var ofNginxInc = Switch("nginx.org/ssl-redirect");
        var redirectsTlsHosts = Switch(Nginx + "ssl-redirect") ?? ofNginxInc ?? underOldName ?? redirectsByDefault;
        if (isForced)
        {
            return PlainHttpPolicy.Redirect;
        }

        return redirectsTlsHosts ? PlainHttpPolicy.RedirectIfHostHasTls : PlainHttpPolicy.Serve;

        static bool IsForcedRedirect(string key) => key is Nginx + "force-ssl-redirect" or OldNginx + "force-ssl-redirect"
            or "nginx.org/redirect-to-https" or "haproxy.org/ssl-redirect" or "haproxy-ingress.github.io/ssl-redirect"
            or "appgw.ingress.kubernetes.io/ssl-redirect";
    }

    /// <summary>Many charts repeat an annotation with the prefix that ingress-nginx had at first.</summary>
    private void AcceptOldSpellings()
    {
        foreach (var key in _keys.FindAll(key => key.StartsWith(Nginx, StringComparison.Ordinal)))
        {
            var old = OldNginx + key[Nginx.Length..];
            if (ValueOf(old) == ValueOf(key))
            {
                _keys.Add(old);
            }
        }
    }

    /// <summary>Takes the values of Go's <c>strconv.ParseBool</c>.</summary>
    private bool? Switch(string key)
    {
        var value = Read(key, text => text.ToLowerInvariant() is "true" or "t" or "1" or "false" or "f" or "0", "be true or false");
        return value is null ? null : !ControllerAnnotations.IsOff(value);
    }

    private string? OneOf(string key, params string[] values)
    {
        return Find(Read(key, text => Find(text) is not null, $"be {string.Join(" or ", values)}"));

        string? Find(string? text) => Array.Find(values, value => value.Equals(text, StringComparison.OrdinalIgnoreCase));
    }

    private string? Read(string key, Predicate<string> isValid, string requirement)
    {
        var value = ValueOf(key);
        if (value is null)
        {
            return null;
        }

        if (!isValid(value))
        {
            _errors.Add($"{key[(key.IndexOf('/') + 1)..]} must {requirement}");
            return null;
        }

        _keys.Add(key);
        return value;
    }

    private string? ValueOf(string key)
    {
        var value = _annotations.GetValueOrDefault(key);
        return string.IsNullOrWhiteSpace(value) ? null : value.Trim();
    }
}
