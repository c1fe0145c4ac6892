using System.Net.Security;
using Microsoft.AspNetCore.Http;

namespace MiniKube.Addons.Gateway.Routing;

/// <summary>The routes of all Ingresses.</summary>
internal sealed class IngressRoutes
{
    public HostTable<Route> Rules { get; } = new(wildcardIsOneLabel: true);

    public HostTable<Route> Defaults { get; } = new(wildcardIsOneLabel: true);

    /// <summary>The hosts for which an Ingress asks for TLS, even if its certificate is missing, with the key of that Ingress.</summary>
    public HostTable<string> TlsHosts { get; } = new(wildcardIsOneLabel: true);
}

/// <summary>Everything that is served on one port. It is filled by one plan, and only read afterwards.</summary>
/// <param name="ingresses">Null for a port that only Gateways use.</param>
internal sealed class PortRoutes(bool isTls, IngressRoutes? ingresses = null)
{
    private static readonly Route NotFound = Route.To(new Target(null) { ErrorStatus = StatusCodes.Status404NotFound });
    private static readonly Route Misdirected = Route.To(new Target(null) { ErrorStatus = StatusCodes.Status421MisdirectedRequest });

    public bool IsTls => isTls;

    /// <summary>The port that clients connect to, if a Service maps it to another port of the pod.</summary>
    public int? PublicPort { get; init; }

    /// <summary>For port 80, the port to which it redirects.</summary>
    public PortRoutes? HttpsPort { get; init; }

    /// <summary>The routes of each listener, by the listener's host name.</summary>
    public HostTable<HostTable<Route>> Listeners { get; } = new();

    public HostTable<SslStreamCertificateContext> Certificates { get; } = new();

    public IEnumerable<RouteSource> Sources => Listeners.Values.Concat(ingresses is null ? [] : [ingresses.Rules, ingresses.Defaults])
        .SelectMany(table => table.Values).Select(route => route.Source);

    /// <summary>In lower case, without a port. <see cref="HttpRequest.Host"/> would decode international names.</summary>
    public static string HostOf(HttpRequest request) =>
        new HostString(request.Headers.Host.ToString()).Host.TrimEnd('.').ToLowerInvariant();

    /// <summary>Of the certificates of the most specific host, the first that is valid for the name, or else the first.</summary>
    public SslStreamCertificateContext? CertificateFor(string serverName)
    {
        var candidates = Certificates.Find(serverName).FirstOrDefault().Values;
        return candidates is { Count: > 1 } ? candidates.Find(c => IsValidFor(c, serverName)) ?? candidates[0] : candidates?[0];
    }

    /// <summary>Whether an Ingress asks for TLS for the host, or port 443 has a certificate for it.</summary>
    public bool HasTls(string host)
    {
        if (ingresses?.TlsHosts.Find(host).Any() == true)
        {
            return true;
        }

        return IsValidFor(HttpsPort?.CertificateFor(host), host);
    }

    public static bool IsValidFor(SslStreamCertificateContext? certificate, string host) =>
        Uri.CheckHostName(host) is UriHostNameType.Dns or UriHostNameType.IPv4
        && certificate?.TargetCertificate.MatchesHostname(host) == true;

    /// <summary>Only the most specific listener for the host is asked. If both it and an Ingress have a route, the one with the more
    /// specific host wins, and the listener if they are equal. Default backends come last. A restricted route also wins over a shorter
    /// path of the listener, and covers other spellings of its path.</summary>
    /// <param name="path">That of the request, normalized.</param>
    /// <param name="serverName">From the TLS handshake, in lower case; empty if there was none.</param>
    /// <returns>The route, and the spelling of the path that it matches.</returns>
    public (Route Route, string Path) Find(HttpRequest request, string path, string serverName)
    {
        var (route, merged) = (FindAsSpelled(request, path, serverName), UrlPath.MergeSlashes(path));
        return merged != path && FindAsSpelled(request, merged, serverName) is { IsRestricted: true } other
            && !ReferenceEquals(other, route) ? (other, merged) : (route, path);
    }

    private Route FindAsSpelled(HttpRequest request, string path, string serverName)
    {
        var host = HostOf(request);
        var listener = ListenerFor(host);
        var ofListener = Find(listener, host, request, path);
        var ofIngress = Find(ingresses?.Rules, host, request, path);
        if (ofIngress.Specificity > ofListener.Specificity) return ofIngress.Route!;
        if (ofIngress.Specificity == ofListener.Specificity && ofIngress.Route is { IsRestricted: true } restricted
            && restricted.Match.Path.Value.Length > ofListener.Route!.Match.Path.Value.Length) return restricted;
        if (listener is not null && serverName.Length > 0 && ListenerFor(serverName) != listener) return Misdirected;
        return ofListener.Route ?? Find(ingresses?.Defaults, host, request, path).Route ?? NotFound;
    }

    private (Route? Route, int Specificity) Find(HostTable<Route>? table, string host, HttpRequest request, string path)
    {
        foreach (var (pattern, routes) in table?.Find(host) ?? [])
        {
            var route = routes.Find(r => (r.OnlyTls ?? isTls) == isTls && r.Match.Matches(request, path));
            if (route is not null) return (route, HostPattern.Specificity(pattern));
        }

        return (null, -1);
    }

    private HostTable<Route>? ListenerFor(string host) => Listeners.Find(host).FirstOrDefault().Values?[0];
}
