using System.Net.Security;
using MiniKube.Addons.Gateway.Routing;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Selectors;
using MiniKube.Machinery.Controllers.Gateways;

namespace MiniKube.Addons.Gateway.Planning;

/// <summary>One listener of a Gateway: whether it is valid, its certificates, and the routes that are attached to it.</summary>
internal sealed class ListenerPlan
{
    private readonly GatewayObject _gateway;
    private readonly ClusterState _state;

    public ListenerPlan(GatewayObject gateway, Listener listener, ClusterState state)
    {
        (_gateway, Listener, _state) = (gateway, listener, state);
        Unsupported = FindUnsupported(listener);
        CertificateProblem = IsTls && Unsupported is null ? ResolveCertificates() : null;
    }

    public Listener Listener { get; }

    public string Hostname => Listener.Hostname ?? "";

    public bool IsTls => Listener.Protocol == "HTTPS";

    public Problem? Unsupported { get; }

    public Problem? Conflict { get; set; }

    public Problem? CertificateProblem { get; }

    /// <summary>Why the listener is not served; null if it is valid.</summary>
    public Problem? Problem => Unsupported ?? Conflict ?? CertificateProblem;

    public List<SslStreamCertificateContext> Certificates { get; } = [];

    public HostTable<Route> Routes { get; } = new();

    /// <summary>The keys of the accepted HTTPRoutes.</summary>
    public HashSet<string> Attached { get; } = new(StringComparer.Ordinal);

    private bool TakesHttpRoutes => Listener.Protocol is "HTTP" or "HTTPS"
        && (Listener.AllowedRoutes?.Kinds is not { Count: > 0 } kinds || kinds.Any(IsHttpRoute));

    public bool Allows(HttpRoute route) => TakesHttpRoutes && Listener.AllowedRoutes?.Namespaces switch
    {
        { From: "All" } => true,
        { From: "Selector" } allowed =>
            _state.Namespaces.Get(route.Namespace) is { } ns && allowed.Selector is { } selector && Selects(selector, ns.Labels),
        null or { From: null or "Same" } => route.Namespace == _gateway.Namespace,
        _ => false,
    };

    /// <summary>Why the two cannot share a port; null if they can.</summary>
    public string? ConflictReason(ListenerPlan other) => other == this || other.Listener.Port != Listener.Port ? null
        : other.IsTls != IsTls ? "ProtocolConflict" : other.Hostname == Hostname ? "HostnameConflict" : null;

    /// <param name="ofGateway">Why the whole Gateway is refused, if it is.</param>
    public ListenerStatus Status(Problem? ofGateway)
    {
        var foreignKinds = (Listener.AllowedRoutes?.Kinds ?? []).Where(k => !IsHttpRoute(k)).Select(k => k.Kind).ToList();
        var kindProblem = foreignKinds.Count == 0 ? null
            : new Problem("InvalidRouteKinds", $"unsupported kind of route: {string.Join(", ", foreignKinds)}");
        var before = _gateway.Status?.Listeners.FirstOrDefault(l => l.Name == Listener.Name)?.Conditions;
        return new ListenerStatus
        {
            Name = Listener.Name,
            SupportedKinds = TakesHttpRoutes ? [new RouteKind { Group = GatewayApi.Group, Kind = "HTTPRoute" }] : [],
            AttachedRoutes = Attached.Count,
            Conditions = new ConditionList(_gateway, before, _state.Now)
                .Unless("Accepted", Unsupported ?? (Conflict is null ? null : Conflict with { Reason = "PortUnavailable" }))
                .Add("Conflicted", Conflict is not null, Conflict ?? new Problem("NoConflicts", ""))
                .Unless("ResolvedRefs", CertificateProblem ?? kindProblem)
                .Unless("Programmed", (Problem ?? ofGateway) is { } problem ? problem with { Reason = "Invalid" } : null)
                .ToList(),
        };
    }

    private static bool IsHttpRoute(RouteKind kind) => kind is { Group: null or GatewayApi.Group, Kind: "HTTPRoute" };

    private static bool Selects(LabelSelector selector, IReadOnlyDictionary<string, string> labels) =>
        SelectorError(selector) is null && Selector.From(selector).Matches(labels);

    /// <summary>The definitions do not validate selectors.</summary>
    private static string? SelectorError(LabelSelector? selector)
    {
        try
        {
            _ = Selector.From(selector);
            return null;
        }
        catch (FormatException e)
        {
            return e.Message;
        }
    }

    private static Problem? FindUnsupported(Listener listener) => listener switch
    {
        { Protocol: not ("HTTP" or "HTTPS") } => new("UnsupportedProtocol", $"unsupported protocol: {listener.Protocol}"),
        { Protocol: "HTTPS", Port: GatewayDemand.HttpPort } => new("PortUnavailable", "port 80 is reserved for HTTP"),
        { Protocol: "HTTP", Port: GatewayDemand.HttpsPort } => new("PortUnavailable", "port 443 is reserved for HTTPS"),
        _ when GatewayDemand.IsReserved(listener.Port) => new("PortUnavailable", $"port {listener.Port} is reserved for the nodes"),
        { Tls.Mode: not (null or "Terminate") } => new("UnsupportedValue", $"unsupported tls.mode: {listener.Tls.Mode}"),
        _ when SelectorError(listener.AllowedRoutes?.Namespaces?.Selector) is { } error =>
            new("UnsupportedValue", $"allowedRoutes.namespaces.selector: {error}"),
        _ => Problem.OfUnknown("UnsupportedValue", listener, listener.Tls, listener.AllowedRoutes, listener.AllowedRoutes?.Namespaces),
    };

    private Problem? ResolveCertificates()
    {
        foreach (var reference in Listener.Tls?.CertificateRefs ?? [])
        {
            var ns = reference.Namespace ?? _gateway.Namespace;
            if (!GatewayApi.IsSecret(reference))
                return new("InvalidCertificateRef", $"unsupported kind of certificate: {reference.Group}/{reference.Kind}");
            if (!_state.Demand.MayUse(_gateway, reference))
                return new("RefNotPermitted", $"no ReferenceGrant permits the reference to Secret {ns}/{reference.Name}");
            var certificate = _state.Certificates.GetValueOrDefault((ns, reference.Name));
            if (certificate?.Context is null) return new("InvalidCertificateRef", certificate?.Error ?? "the Secret has no name");
            Certificates.Add(certificate.Context);
        }

        return Certificates.Count == 0 ? new("InvalidCertificateRef", "an HTTPS listener needs tls.certificateRefs") : null;
    }
}
