using System.Security.Cryptography;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Records;
using MiniKube.Machinery.Api.Types.Apps;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Api.Types.Rbac;
using MiniKube.Machinery.Controllers.Gateways;
using MiniKube.Machinery.Controllers.Ownership;

namespace MiniKube.ControlPlane.ControllerManager.Controllers.Gateways;

/// <summary>The objects that the add-on <c>mk-gateway</c> has while it runs.</summary>
internal static class GatewayAddonPlan
{
    /// <summary>The Role and RoleBinding that let the add-on read certificates in one namespace.</summary>
    public const string RoleName = "mk-gateway-certificates";

    /// <summary>On the PodTemplate: <c>LoadBalancer</c> or <c>HostPort</c>.</summary>
    private const string ExposureKey = "gateway.mk.dev/exposure";

    /// <summary>Shows whether an object is current, whatever defaults the API server has added.</summary>
    private const string HashKey = "gateway.mk.dev/spec-hash";

    public static DaemonSet DaemonSet(PodTemplate template, IReadOnlyList<GatewayPort> ports)
    {
        var pod = template.Template!;
        if (UsesHostPorts(template))
        {
            var container = pod.Spec!.Containers[0] with
            {
                Ports =
                [
                    .. ports.Select(port => new ContainerPort
                    {
                        ContainerPortValue = port.Number,
                        HostPort = port.Number,
                        Protocol = port.IsUdp ? port.Protocol : null,
                    }),
                ],
            };
            pod = pod with { Spec = pod.Spec with { Containers = [container, .. pod.Spec.Containers.Skip(1)] } };
        }

        var spec = new DaemonSetSpec { Selector = new LabelSelector { MatchLabels = pod.Metadata?.Labels }, Template = pod };
        return new DaemonSet { Metadata = Metadata(template, spec), Spec = spec };
    }

    /// <summary>Its type tells the add-on which addresses to publish. A load balancer keeps traffic on the node that receives it, so that
    /// the client's address is preserved, and the loss of a node does not affect the others.</summary>
    /// <param name="address">The one that its load balancer must have; null for any.</param>
    public static Service Service(PodTemplate template, string name, IEnumerable<(GatewayPort Port, int Target)> ports,
        string? address = null)
    {
        var spec = new ServiceSpec
        {
            Type = "ClusterIP",
            Selector = template.Template!.Metadata?.Labels,
            Ports =
            [
                .. ports.Select(p => new ServicePort
                {
                    Name = $"port-{p.Port.Number}{(p.Port.IsUdp ? "-udp" : "")}",
                    Protocol = p.Port.Protocol,
                    Port = p.Port.Number,
                    TargetPort = p.Target,
                }),
            ],
            LoadBalancerIP = address,
        };
        if (!UsesHostPorts(template))
            spec = spec with { Type = "LoadBalancer", ExternalTrafficPolicy = "Local", AllocateLoadBalancerNodePorts = false };
        return new Service { Metadata = Metadata(template, spec) with { Name = name }, Spec = spec };
    }

    public static bool IsOurs(IKubeObject o) => o.ControllerRef is { Kind: "PodTemplate", Name: GatewayDemand.AddonName };

    /// <summary>The metadata that an object gets with its update; null if it needs none.</summary>
    public static ObjectMeta? UpdatedMetadata(IKubeObject known, IKubeObject wanted) =>
        wanted.Annotations.All(a => known.Annotations.GetValueOrDefault(a.Key) == a.Value) ? null : known.Metadata! with
        {
            Annotations = wanted.Annotations.UnionBy(known.Annotations, a => a.Key).ToDictionary(),
        };

    /// <summary>Every node has a token of the add-on's account, so it may read no other Secrets and ConfigMaps than these.</summary>
    public static Role Role(string ns, IEnumerable<(string Resource, string Name)> objects) => new()
    {
        Metadata = new ObjectMeta { Namespace = ns, Name = RoleName },
        Rules =
        [
            .. objects.GroupBy(o => o.Resource, o => o.Name).Select(names => new PolicyRule
            {
                ApiGroups = [""],
                Resources = [names.Key],
                ResourceNames = [.. names.Order(StringComparer.Ordinal)],
                Verbs = ["list", "watch"],
            }),
        ],
    };

    public static RoleBinding Binding(string ns) => new()
    {
        Metadata = new ObjectMeta { Namespace = ns, Name = RoleName },
        RoleRef = new RoleRef { ApiGroup = "rbac.authorization.k8s.io", Kind = "Role", Name = RoleName },
        Subjects = [new Subject { Kind = "ServiceAccount", Namespace = GatewayDemand.AddonNamespace, Name = GatewayDemand.AddonName }],
    };

    public static bool UsesHostPorts(PodTemplate template) => template.Annotations.GetValueOrDefault(ExposureKey) == "HostPort";

    private static string HashOf(ApiRecord spec) => Convert.ToHexStringLower(SHA256.HashData(ApiJson.Serialize(spec)))[..16];

    private static ObjectMeta Metadata(PodTemplate template, ApiRecord spec) => new()
    {
        Namespace = template.Namespace,
        Name = template.Name,
        Labels = template.Template!.Metadata?.Labels,
        Annotations = new Dictionary<string, string> { [HashKey] = HashOf(spec) },
        OwnerReferences = [ControllerReference.To(template) with { BlockOwnerDeletion = null }],
    };
}
