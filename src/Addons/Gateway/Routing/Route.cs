using Microsoft.AspNetCore.Http;
using MiniKube.Machinery.Api.Rules;

namespace MiniKube.Addons.Gateway.Routing;

/// <summary>One match of an Ingress or a route, and what happens to its requests or connections.</summary>
internal sealed record Route(RequestMatch Match, IReadOnlyList<Target> Targets)
{
    /// <summary>The limit for the whole exchange; null if there is none.</summary>
    public TimeSpan? Timeout { get; init; }

    /// <summary>Null if a response with an error is passed on to the client.</summary>
    public RetryPolicy? Retry { get; init; }

    /// <summary>Null unless another Ingress takes some of the requests.</summary>
    public Canary? Canary { get; init; }

    /// <summary>Whether the route only keeps its requests from broader routes.</summary>
    public bool IsRefusal { get; init; }

    public RouteSource Source { get; init; } = RouteSource.None;

    /// <summary>Null if everyone has access.</summary>
    public AccessCheck? Access { get; init; }

    /// <summary>Whether its requests must not reach a broader route, however they are spelled.</summary>
    public bool IsRestricted => IsRefusal || Access is not null;

    public PlainHttpPolicy PlainHttp { get; init; }

    /// <summary>Whether its Ingress asks for TLS without naming hosts. That does not affect the routes of other Ingresses.</summary>
    public bool HasTlsForAllHosts { get; init; }

    /// <summary>True if it matches only on a port with TLS, and false if only on one without.</summary>
    public bool? OnlyTls { get; init; }

    /// <summary>Where requests for <c>/</c> are redirected.</summary>
    public string? AppRoot { get; init; }

    public PathRewrite? Rewrite { get; init; }

    /// <summary>A route for requests that were meant to pass an access control.</summary>
    public static Route Forbidden(RequestMatch match) =>
        new(match, [new Target(null) { ErrorStatus = StatusCodes.Status403Forbidden }]) { IsRefusal = true };

    /// <summary>A route for all requests.</summary>
    public static Route To(Target target) => new(new RequestMatch(TextMatch.PathPrefix("/")), [target]);

    /// <summary>Chooses a target by weight. If all weights are zero, the target is an error.</summary>
    public Target Choose(Random random)
    {
        if (Targets is [{ Weight: > 0 } only]) return only;

        var left = random.NextInt64(Targets.Sum(t => (long)t.Weight));
        return Targets.FirstOrDefault(t => (left -= t.Weight) < 0) ?? new Target(null);
    }
}

/// <param name="Retries">How often a request may be repeated after the first attempt.</param>
/// <param name="Codes">The statuses for which it is repeated. It is also repeated if the backend gives no response.</param>
/// <param name="AttemptTimeout">Null if only the route's timeout applies.</param>
internal sealed record RetryPolicy(int Retries, IReadOnlyList<int> Codes, TimeSpan Backoff, TimeSpan? AttemptTimeout);

/// <summary>A backend that gets a copy of requests. Its responses are ignored.</summary>
/// <param name="Share">From 0 to 1.</param>
internal sealed record Mirror(Backend Backend, double Share);

/// <summary>The object that a route comes from.</summary>
internal sealed record RouteSource(string Kind, string Namespace, string Name)
{
    public static readonly RouteSource None = new("", "", "");

    public override string ToString() => this == None ? "-" : $"{Kind}/{Namespace}/{Name}";
}

/// <param name="Backend">Null if there is none, or the reference to it is invalid.</param>
internal sealed record Target(Backend? Backend)
{
    public int Weight { get; init; } = 1;

    /// <summary>Those of the rule, and then those of the backend.</summary>
    public IReadOnlyList<RouteFilter> Filters { get; init; } = [];

    public IReadOnlyList<Mirror> Mirrors { get; init; } = [];

    public IEnumerable<BackendTls> Verifications =>
        Mirrors.Select(mirror => mirror.Backend).Append(Backend).Select(backend => backend?.Verification).OfType<BackendTls>();

    /// <summary>Null if the backend handles CORS itself.</summary>
    public CorsPolicy? Cors { get; init; }

    /// <summary>The response if there is neither a backend nor a redirect.</summary>
    public int ErrorStatus { get; init; } = StatusCodes.Status500InternalServerError;
}

/// <summary>A port of a Service.</summary>
/// <param name="Service">Its key, <c>namespace/name</c>.</param>
/// <param name="PortName">Empty for the only port of a Service, if that has no name.</param>
internal sealed record Backend(string Service, string PortName, bool IsHttp2)
{
    public bool IsTls { get; init; }

    public string Scheme => IsTls ? "https://" : "http://";

    public bool IsUdp { get; init; }

    /// <summary>Null if any certificate is accepted.</summary>
    public BackendTls? Verification { get; init; }

    /// <summary>Null if a browser's requests may go to different endpoints.</summary>
    public StickyCookie? Sticky { get; init; }

    /// <summary>If set, requests for which it has the same value go to the same endpoint.</summary>
    public NginxTemplate? HashKey { get; init; }

    /// <summary>The port's <c>appProtocol</c>, if the gateway does not know it.</summary>
    public string? UnknownProtocol { get; init; }

    /// <summary>For a Service of the type ExternalName, as <c>host:port</c>.</summary>
    public string? ExternalAddress { get; init; }
}
