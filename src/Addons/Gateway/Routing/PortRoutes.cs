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
    public HostTable<ListenerRoutes> Listeners { get; } = new();

    /// <summary>Whether some of the listeners pass connections on, instead of requests.</summary>
    public bool HasStreams => Listeners.Values.Any(listener => listener.Mode != ListenerMode.Http);

    /// <summary>Whether a connection that no listener takes may still send requests.</summary>
    public bool ServesHttp => ingresses is not null || Listeners.Values.Any(listener => listener.Mode == ListenerMode.Http);

    public HostTable<SslStreamCertificateContext> Certificates { get; } = new();

    /// <summary>The certificates of Ingresses, by the names that they are valid for.</summary>
    public HostTable<SslStreamCertificateContext> CertificatesByOwnNames { get; } = new(wildcardIsOneLabel: true);

    public IEnumerable<Route> Routes => Listeners.Values.Select(listener => listener.Routes)
        .Concat(ingresses is null ? [] : [ingresses.Rules, ingresses.Defaults]).SelectMany(table => table.Values);

    /// <summary>In lower case, without a port. <see cref="HttpRequest.Host"/> would decode international names.</summary>
    public static string HostOf(HttpRequest request) =>
        new HostString(request.Headers.Host.ToString()).Host.TrimEnd('.').ToLowerInvariant();

    /// <summary>A certificate that is listed for the name comes first. As in Traefik, any certificate that is valid for the name comes
    /// next, and one that is listed for all names comes last.</summary>
    public SslStreamCertificateContext? CertificateFor(string serverName)
    {
        var (pattern, listed) = ListedCertificateFor(serverName);
        if (pattern is { Length: > 0 }) return listed;

        var byOwnName = CertificatesByOwnNames.Find(serverName).FirstOrDefault().Values?[0];
        return byOwnName is null || IsValidFor(listed, serverName) ? listed : byOwnName;
    }

    /// <summary>Whether an Ingress asks for TLS for the host, or port 443 has a certificate for it.</summary>
    public bool HasTls(string host)
    {
        if (ingresses?.TlsHosts.Find(host).Any() == true)
        {
            return true;
        }

        return IsValidFor(HttpsPort?.ListedCertificateFor(host).Certificate, host);
    }

    public static bool IsValidFor(SslStreamCertificateContext? certificate, string host) =>
        Uri.CheckHostName(host) is UriHostNameType.Dns or UriHostNameType.IPv4
        && certificate?.TargetCertificate.MatchesHostname(host) == true;

    /// <summary>Only the most specific listener for the host is asked. If both it and an Ingress have a route, the one with the more
    /// specific host wins, and the listener if they are equal. Default backends come last. A restricted route also wins over a shorter
    /// path of the listener, and covers other spellings of its path.</summary>
    /// <param name="path">That of the request, normalized.</param>
    /// <param name="host">See <see cref="HostOf"/>.</param>
    /// <returns>The route, and the spelling of the path that it matches.</returns>
    public (Route Route, string Path) Find(HttpRequest request, string host, string path, Handshake handshake)
    {
        var (route, merged) = (FindAsSpelled(request, host, path, handshake), UrlPath.MergeSlashes(path));
        return merged != path && FindAsSpelled(request, host, merged, handshake) is { IsRestricted: true } other
            && !ReferenceEquals(other, route) ? (other, merged) : (route, path);
    }

    /// <summary>The most specific listener for a host or a server name; null if there is none.</summary>
    public ListenerRoutes? ListenerFor(string host) => Listeners.Find(host).FirstOrDefault().Values?[0];

    /// <summary>Whether an Ingress has a rule for a more specific host than any listener.</summary>
    public bool IsForIngress(string host) => SpecificityIn(ingresses?.Rules, host) > SpecificityIn(Listeners, host);

    private static int SpecificityIn<T>(HostTable<T>? table, string host) =>
        table?.Find(host).FirstOrDefault().Pattern is { } pattern ? HostPattern.Specificity(pattern) : -1;

    /// <summary>Of the certificates of the most specific host, the first that is valid for the name, or else the first.</summary>
    private (string? Pattern, SslStreamCertificateContext? Certificate) ListedCertificateFor(string name)
    {
        var (pattern, candidates) = Certificates.Find(name).FirstOrDefault();
        return (pattern, candidates is { Count: > 1 } ? candidates.Find(c => IsValidFor(c, name)) ?? candidates[0] : candidates?[0]);
    }

    private Route FindAsSpelled(HttpRequest request, string host, string path, Handshake handshake)
    {
        var listener = ListenerFor(host);
        var ofListener = Find(listener?.Mode == ListenerMode.Http ? listener.Routes : null, host, request, path);
        var ofIngress = Find(ingresses?.Rules, host, request, path);
        if (ofIngress.Specificity > ofListener.Specificity) return ofIngress.Route!;
        if (ofIngress.Specificity == ofListener.Specificity && ofIngress.Route is { IsRestricted: true } restricted
            && restricted.Match.Path.Value.Length > ofListener.Route!.Match.Path.Value.Length) return restricted;
        if (listener is not null && IsMisdirected(listener, handshake)) return Misdirected;
        return ofListener.Route ?? Find(ingresses?.Defaults, host, request, path).Route ?? NotFound;
    }

    /// <summary>A handshake for another name, or for none, must not get a client past the validation of a listener.</summary>
    private bool IsMisdirected(ListenerRoutes listener, Handshake handshake)
    {
        var isUnverified = listener.Clients is { IsOptional: false } && listener.Clients != handshake.Clients;
        return isUnverified || (handshake.ServerName.Length > 0 && !ReferenceEquals(ListenerFor(handshake.ServerName), listener));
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
}
