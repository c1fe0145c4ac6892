using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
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

    /// <summary>A GatewayClass counts even without Gateways, because it waits for its status.</summary>
    public bool IsEmpty => Ingresses.Count == 0 && Classes.Count == 0;

    /// <summary>The ports that clients must be able to reach, in ascending order.</summary>
    public IReadOnlyList<int> Ports =>
    [
        .. Gateways.SelectMany(g => g.Spec!.Listeners).Where(l => l.Protocol is "HTTP" or "HTTPS" && !IsReserved(l.Port))
            .Select(l => l.Port).Union([HttpPort, HttpsPort]).Order(),
    ];

    /// <summary>The Secrets with certificates or passwords, except those that a Gateway is not permitted to refer to.</summary>
    public IReadOnlyList<(string Namespace, string Name)> Secrets =>
    [
        .. Ingresses.SelectMany(i => (i.Spec?.Tls ?? []).Select(tls => (i.Namespace, Name: tls.SecretName ?? "")))
            .Union(Ingresses.Select(i => (i.Namespace, Name: NginxAccess.Of(i).Secret ?? "")))
            .Union(Gateways.SelectMany(SecretsOf)).Where(secret => secret.Name.Length > 0),
    ];

    /// <summary>Whether the port is that of SSH or of a component. As a host port, it would cut off every machine.</summary>
    public static bool IsReserved(int port) => port is 22 or (>= 2379 and <= 2381) or 6443 or 6444 or (>= 10248 and <= 10260);

    /// <summary>Null if the Ingress names no class.</summary>
    public static string? ClassOf(Ingress ingress) => IngressAccessControl.ClassOf(ingress);

    public static IReadOnlyList<T> ByPrecedence<T>(IEnumerable<T> objects)
        where T : IKubeObject => [.. objects.OrderBy(o => o.Metadata?.CreationTimestamp?.Value).ThenBy(o => o.Key, StringComparer.Ordinal)];

    public bool MayUse(GatewayObject gateway, SecretRef secret) =>
        GatewayApi.MayRefer(Grants, ("Gateway", gateway.Namespace), ("Secret", secret.Namespace ?? gateway.Namespace, secret.Name));

    private static bool IsOurs(IngressClass ingressClass) => ingressClass.Spec?.Controller == ControllerName;

    private IEnumerable<(string Namespace, string Name)> SecretsOf(GatewayObject gateway) => gateway.Spec!.Listeners
        .SelectMany(l => l.Tls?.CertificateRefs ?? []).Where(r => GatewayApi.IsSecret(r) && MayUse(gateway, r))
        .Select(r => (r.Namespace ?? gateway.Namespace, r.Name));
}
