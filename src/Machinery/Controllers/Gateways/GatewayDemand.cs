using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Selectors;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Api.Types.Networking;

namespace MiniKube.Machinery.Controllers.Gateways;

/// <summary>The objects that ask for the add-on <c>mk-gateway</c>, and what it needs to serve them. The controller manager starts the
/// add-on by this, and the add-on serves exactly these objects. Lists are in the order of precedence: oldest first, then by name.</summary>
public sealed class GatewayDemand
{
    /// <summary>In <c>spec.controller</c> of an IngressClass, and in <c>spec.controllerName</c> of a GatewayClass.</summary>
    public const string ControllerName = IngressAccessControl.ControllerName;

    /// <summary>The name of the add-on's PodTemplate, DaemonSet, Service, ServiceAccount and Lease.</summary>
    public const string AddonName = "mk-gateway";

    public const string AddonNamespace = "kube-system";

    public const int HttpPort = 80;

    public const int HttpsPort = 443;

    public GatewayDemand(IReadOnlyCollection<IngressClass> ingressClasses, IEnumerable<Ingress> ingresses,
        IEnumerable<GatewayClass> classes, IEnumerable<GatewayObject> gateways, IReadOnlyCollection<ReferenceGrant> grants)
    {
        IngressClasses = [.. ingressClasses.Where(IsOurs)];
        Ingresses = ByPrecedence(IngressAccessControl.OfGateway(ingressClasses, ingresses));
        Classes = [.. classes.Where(c => c.Spec?.ControllerName == ControllerName)];
        Gateways = ByPrecedence(gateways.Where(g => Classes.Any(c => c.Name == g.Spec?.GatewayClassName)));
        Grants = grants;
    }

    public IReadOnlyList<IngressClass> IngressClasses { get; }

    public IReadOnlyList<Ingress> Ingresses { get; }

    public IReadOnlyList<GatewayClass> Classes { get; }

    public IReadOnlyList<GatewayObject> Gateways { get; }

    public IReadOnlyCollection<ReferenceGrant> Grants { get; }

    /// <summary>Those of all Gateways, whether they are allowed or not.</summary>
    public IReadOnlyList<ListenerSet> ListenerSets { get; init => field = ByPrecedence(value); } = [];

    public IReadOnlyList<BackendTlsPolicy> TlsPolicies { get; init => field = ByPrecedence(value); } = [];

    /// <summary>Finds a namespace by its name.</summary>
    public Func<string, Namespace?> FindNamespace { get; init; } = _ => null;

    /// <summary>A GatewayClass counts even without Gateways, because it waits for its status.</summary>
    public bool IsEmpty => Ingresses.Count == 0 && Classes.Count == 0;

    /// <summary>The ports that clients must be able to reach if all Gateways share an address, in ascending order.</summary>
    public IReadOnlyList<GatewayPort> Ports => SharedPortsOf(Gateways);

    /// <summary>The Secrets with certificates or passwords, except those that a Gateway is not permitted to refer to.</summary>
    public IReadOnlyList<(string Namespace, string Name)> Secrets =>
    [
        .. Ingresses.SelectMany(i => (i.Spec?.Tls ?? []).Select(tls => (i.Namespace, Name: tls.SecretName ?? "")))
            .Union(Ingresses.Select(i => (i.Namespace, Name: NginxAccess.Of(i).Secret ?? "")))
            .Union(Gateways.SelectMany(SecretsOf)).Where(secret => secret.Name.Length > 0),
    ];

    /// <summary>The ConfigMaps with certificate authorities, likewise.</summary>
    public IReadOnlyList<(string Namespace, string Name)> ConfigMaps =>
    [
        .. Gateways.SelectMany(gateway => Permitted(gateway, AuthoritiesOf(gateway).Where(GatewayApi.IsConfigMap), "ConfigMap"))
            .Union(
                from policy in Gateways.Count > 0 ? TlsPolicies : []
                from reference in policy.Spec?.Validation?.CaCertificateRefs ?? []
                where GatewayApi.IsConfigMap(reference)
                select (policy.Namespace, reference.Name))
            .Where(map => map.Name.Length > 0),
    ];

    /// <summary>Whether the port is that of SSH or of a component. As a host port, it would cut off every machine.</summary>
    public static bool IsReserved(int port) => port is 22 or (>= 2379 and <= 2381) or 6443 or 6444 or (>= 10248 and <= 10260);

    /// <summary>Null if the Ingress names no class.</summary>
    public static string? ClassOf(Ingress ingress) => IngressAccessControl.ClassOf(ingress);

    public static IReadOnlyList<T> ByPrecedence<T>(IEnumerable<T> objects)
        where T : IKubeObject => [.. objects.OrderBy(o => o.Metadata?.CreationTimestamp?.Value).ThenBy(o => o.Key, StringComparer.Ordinal)];

    /// <param name="owner">A Gateway or a ListenerSet.</param>
    /// <param name="kind">That of the object that is referred to.</param>
    public bool MayUse(IKubeObject owner, ObjectRef reference, string kind) => GatewayApi.MayRefer(Grants,
        (owner is ListenerSet ? "ListenerSet" : "Gateway", owner.Namespace),
        (kind, reference.Namespace ?? owner.Namespace, reference.Name));

    /// <summary>The ListenerSets that name the Gateway, whether it allows them or not.</summary>
    public IEnumerable<ListenerSet> SetsOf(GatewayObject gateway) => ListenerSets.Where(set =>
        set.Spec?.ParentRef is { Group: null or GatewayApi.Group, Kind: null or "Gateway" } parent
        && (parent.Namespace ?? set.Namespace, parent.Name) == (gateway.Namespace, gateway.Name));

    public bool Allows(GatewayObject gateway, ListenerSet set) =>
        gateway.Spec!.AllowedListeners?.Namespaces is { From: not null } allowed && Includes(allowed, gateway.Namespace, set.Namespace);

    /// <param name="allowed">Null stands for the owner's namespace.</param>
    /// <param name="owner">The namespace of the object that has the rule.</param>
    public bool Includes(RouteNamespaces? allowed, string owner, string ns) => allowed switch
    {
        null or { From: null or "Same" } => ns == owner,
        { From: "All" } => true,
        { From: "Selector", Selector: { } selector } when GatewayApi.SelectorError(selector) is null =>
            FindNamespace(ns) is { } found && Selector.From(selector).Matches(found.Labels),
        _ => false,
    };

    /// <summary>The ports of the Gateway's listeners and of its ListenerSets, in ascending order.</summary>
    public IReadOnlyList<GatewayPort> PortsOf(GatewayObject gateway) => GatewayPort.Sorted(
        ListenersOf(gateway).Select(l => l.Listener).Where(l => l.Protocol is "HTTP" or "HTTPS" or "TLS" or "TCP" or "UDP")
            .Select(GatewayPort.Of));

    /// <summary>The ports of an address that these Gateways share with the Ingresses.</summary>
    public IReadOnlyList<GatewayPort> SharedPortsOf(IEnumerable<GatewayObject> gateways) =>
        GatewayPort.Sorted(gateways.SelectMany(PortsOf).Where(port => !port.IsReserved).Concat(GatewayPort.OfIngresses));

    private static bool IsOurs(IngressClass ingressClass) => ingressClass.Spec?.Controller == ControllerName;

    private static IEnumerable<ObjectRef> AuthoritiesOf(GatewayObject gateway)
    {
        var frontend = gateway.Spec!.Tls?.Frontend;
        var settings = (frontend?.PerPort ?? []).Select(port => port.Tls).Append(frontend?.Default);
        return settings.SelectMany(tls => tls?.Validation?.CaCertificateRefs ?? []);
    }

    private IEnumerable<(IKubeObject Owner, Listener Listener)> ListenersOf(GatewayObject gateway) =>
    [
        .. gateway.Spec!.Listeners.Select(listener => ((IKubeObject)gateway, listener)),
        .. SetsOf(gateway).Where(set => Allows(gateway, set))
            .SelectMany(set => set.Spec!.Listeners, (set, listener) => ((IKubeObject)set, listener)),
    ];

    private IEnumerable<(string Namespace, string Name)> SecretsOf(GatewayObject gateway)
    {
        ObjectRef[] ofClient = gateway.Spec!.Tls?.Backend?.ClientCertificateRef is { } reference ? [reference] : [];
        return ListenersOf(gateway)
            .SelectMany(l => Permitted(l.Owner, (l.Listener.Tls?.CertificateRefs ?? []).Where(GatewayApi.IsSecret), "Secret"))
            .Concat(Permitted(gateway, ofClient.Where(GatewayApi.IsSecret), "Secret"));
    }

    private IEnumerable<(string Namespace, string Name)> Permitted(IKubeObject owner, IEnumerable<ObjectRef> references, string kind) =>
        references.Where(r => MayUse(owner, r, kind)).Select(r => (r.Namespace ?? owner.Namespace, r.Name));
}
