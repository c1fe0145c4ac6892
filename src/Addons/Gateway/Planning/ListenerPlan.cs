using System.Net.Security;
using MiniKube.Addons.Gateway.Routing;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Controllers.Gateways;

namespace MiniKube.Addons.Gateway.Planning;

/// <summary>One listener of a Gateway or a ListenerSet: whether it is valid, its certificates, and the routes that are attached to it.
/// </summary>
internal sealed class ListenerPlan
{
    private readonly ClusterState _state;
    private readonly Problem? _authorityProblem;

    /// <param name="owner">The Gateway itself, or one of its ListenerSets.</param>
    /// <param name="isShared">Whether the Gateway shares its addresses with the Ingresses.</param>
    public ListenerPlan(IKubeObject owner, GatewayObject gateway, Listener listener, bool isShared, ClusterState state)
    {
        (Owner, Listener, _state) = (owner, listener, state);
        Unsupported = FindUnsupported(listener) ?? (isShared ? FindReserved(listener) : null);
        CertificateProblem = IsTls && Mode != ListenerMode.Passthrough && Unsupported is null ? ResolveCertificates() : null;
        var validation = listener.Protocol == "HTTPS" ? ValidationOf(gateway, listener.Port) : null;
        if (validation is null) return;

        (var authorities, _authorityProblem) = state.FindAuthorities(gateway, validation.CaCertificateRefs, "InvalidCACertificateKind");
        if (authorities is null) Unsupported ??= new("NoValidCACertificate", _authorityProblem?.Message ?? "caCertificateRefs is empty");
        else Clients = new ClientValidation(authorities, IsOptional: validation.Mode == "AllowInsecureFallback");
    }

    public IKubeObject Owner { get; }

    public Listener Listener { get; }

    public string Hostname => Listener.Hostname ?? "";

    public bool IsTls => Listener.Protocol is "HTTPS" or "TLS";

    public ListenerMode Mode => Listener switch
    {
        { Protocol: "HTTP" or "HTTPS" } => ListenerMode.Http,
        { Protocol: "TLS", Tls.Mode: null or "Terminate" } => ListenerMode.Terminate,
        _ => ListenerMode.Passthrough,
    };

    public Problem? Unsupported { get; }

    public Problem? Conflict { get; set; }

    public Problem? CertificateProblem { get; }

    /// <summary>Why the listener is not served; null if it is valid.</summary>
    public Problem? Problem => Unsupported ?? Conflict ?? CertificateProblem;

    public List<SslStreamCertificateContext> Certificates { get; } = [];

    /// <summary>Null if clients need no certificate, or the authorities are invalid.</summary>
    public ClientValidation? Clients { get; }

    public HostTable<Route> Routes { get; } = new();

    /// <summary>The uids of the accepted routes.</summary>
    public HashSet<string> Attached { get; } = new(StringComparer.Ordinal);

    private string[] KindsOfProtocol => Listener.Protocol switch
    {
        "HTTP" or "HTTPS" => ["HTTPRoute", "GRPCRoute"],
        "TLS" or "TCP" or "UDP" => [Listener.Protocol + "Route"],
        _ => [],
    };

    private IEnumerable<string> Kinds => Listener.AllowedRoutes?.Kinds is { Count: > 0 } listed
        ? listed.Where(IsSupported).Select(kind => kind.Kind).Distinct()
        : KindsOfProtocol;

    public bool Allows(RouteObject route) =>
        Kinds.Contains(route.Kind) && _state.Demand.Includes(Listener.AllowedRoutes?.Namespaces, Owner.Namespace, route.Namespace);

    /// <summary>Why the two cannot share a port; null if they can. The server name tells HTTPS and TLS apart.</summary>
    public string? ConflictReason(ListenerPlan other)
    {
        if (other == this || GatewayPort.Of(other.Listener) != GatewayPort.Of(Listener)) return null;
        if (other.Listener.Protocol != Listener.Protocol && !(other.IsTls && IsTls)) return "ProtocolConflict";
        return other.Hostname == Hostname ? "HostnameConflict" : null;
    }

    /// <param name="ofOwner">Why the whole Gateway or ListenerSet is refused, if it is.</param>
    /// <param name="before">The statuses that the owner's listeners have now.</param>
    public ListenerStatus Status(Problem? ofOwner, IEnumerable<ListenerStatus>? before)
    {
        var foreignKinds = (Listener.AllowedRoutes?.Kinds ?? []).Where(k => !IsSupported(k)).Select(k => k.Kind).ToList();
        var kindProblem = foreignKinds.Count == 0 ? null
            : new Problem("InvalidRouteKinds", $"unsupported kind of route: {string.Join(", ", foreignKinds)}");
        var invalid = (Problem ?? ofOwner) is { } problem ? problem with { Reason = "Invalid" } : null;
        return new ListenerStatus
        {
            Name = Listener.Name,
            SupportedKinds = [.. Kinds.Select(kind => new RouteKind { Group = GatewayApi.Group, Kind = kind })],
            AttachedRoutes = Attached.Count,
            Conditions = new ConditionList(Owner, before?.FirstOrDefault(l => l.Name == Listener.Name)?.Conditions, _state.Now)
                .Unless("Accepted", Unsupported ?? Conflict)
                .Add("Conflicted", Conflict is not null, Conflict ?? new Problem("NoConflicts", ""))
                .Unless("ResolvedRefs", CertificateProblem ?? _authorityProblem ?? kindProblem)
                .Unless("Programmed", Conflict ?? invalid)
                .ToList(),
        };
    }

    /// <summary>Null if the Gateway asks for no client certificates on the port.</summary>
    public static FrontendValidation? ValidationOf(GatewayObject gateway, int port)
    {
        var frontend = gateway.Spec!.Tls?.Frontend;
        return (frontend?.PerPort.FirstOrDefault(own => own.Port == port)?.Tls ?? frontend?.Default)?.Validation;
    }

    private static Problem? FindUnsupported(Listener listener) => listener switch
    {
        { Protocol: not ("HTTP" or "HTTPS" or "TLS" or "TCP" or "UDP") } =>
            new("UnsupportedProtocol", $"unsupported protocol: {listener.Protocol}"),
        { Tls.Mode: not (null or "Terminate") } and not { Protocol: "TLS", Tls.Mode: "Passthrough" } =>
            new("UnsupportedValue", $"unsupported tls.mode: {listener.Tls.Mode}"),
        _ when GatewayApi.SelectorError(listener.AllowedRoutes?.Namespaces?.Selector) is { } error =>
            new("UnsupportedValue", $"allowedRoutes.namespaces.selector: {error}"),
        _ => Problem.OfUnknown("UnsupportedValue", listener, listener.Tls, listener.AllowedRoutes, listener.AllowedRoutes?.Namespaces),
    };

    private static Problem? FindReserved(Listener listener) => listener switch
    {
        { Protocol: not ("HTTP" or "UDP"), Port: GatewayDemand.HttpPort } => new("PortUnavailable", "port 80 is reserved for HTTP"),
        { Protocol: "HTTP" or "TCP", Port: GatewayDemand.HttpsPort } => new("PortUnavailable", "port 443 is reserved for HTTPS and TLS"),
        _ when GatewayPort.Of(listener).IsReserved => new("PortUnavailable", $"port {listener.Port} is reserved for the nodes"),
        _ => null,
    };

    private bool IsSupported(RouteKind kind) => kind.Group is null or GatewayApi.Group && KindsOfProtocol.Contains(kind.Kind);

    private Problem? ResolveCertificates()
    {
        foreach (var reference in Listener.Tls?.CertificateRefs ?? [])
        {
            var (certificate, problem) = _state.FindCertificate(Owner, reference, "InvalidCertificateRef");
            if (certificate is null) return problem;
            Certificates.Add(certificate);
        }

        return Certificates.Count == 0 ? new("InvalidCertificateRef", "a listener that ends TLS needs tls.certificateRefs") : null;
    }
}
