using Microsoft.AspNetCore.Http;
using MiniKube.Machinery.Api.Rules;

namespace MiniKube.Addons.Gateway.Routing;

/// <summary>One match of an Ingress or an HTTPRoute, and what happens to its requests.</summary>
internal sealed record Route(RequestMatch Match, IReadOnlyList<Target> Targets)
{
    /// <summary>The limit for the whole exchange; null if there is none.</summary>
    public TimeSpan? Timeout { get; init; }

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
        var left = random.NextInt64(Targets.Sum(t => (long)t.Weight));
        return Targets.FirstOrDefault(t => (left -= t.Weight) < 0) ?? new Target(null);
    }
}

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

    /// <summary>The response if there is neither a backend nor a redirect.</summary>
    public int ErrorStatus { get; init; } = StatusCodes.Status500InternalServerError;
}

/// <summary>A port of a Service.</summary>
/// <param name="Service">Its key, <c>namespace/name</c>.</param>
/// <param name="PortName">Empty for the only port of a Service, if that has no name.</param>
internal sealed record Backend(string Service, string PortName, bool IsHttp2)
{
    public bool IsTls { get; init; }

    /// <summary>The port's <c>appProtocol</c>, if the gateway does not know it.</summary>
    public string? UnknownProtocol { get; init; }

    /// <summary>For a Service of the type ExternalName, as <c>host:port</c>.</summary>
    public string? ExternalAddress { get; init; }
}
