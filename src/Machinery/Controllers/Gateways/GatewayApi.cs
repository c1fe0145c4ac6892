using MiniKube.Machinery.Api.Catalogue;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Selectors;

namespace MiniKube.Machinery.Controllers.Gateways;

/// <summary>The resources of Gateway API, and its rule for references between namespaces.</summary>
public static class GatewayApi
{
    public const string Group = "gateway.networking.k8s.io";

    public static ResourceType Classes { get; } =
        new() { Group = Group, Version = "v1", Kind = "GatewayClass", Plural = "gatewayclasses", Namespaced = false };

    public static ResourceType Gateways { get; } = Resource("Gateway", "gateways");

    public static ResourceType ListenerSets { get; } = Resource("ListenerSet", "listenersets");

    public static ResourceType HttpRoutes { get; } = Resource("HTTPRoute", "httproutes");

    /// <summary>All kinds of routes.</summary>
    public static IReadOnlyList<ResourceType> Routes { get; } =
    [
        HttpRoutes, Resource("GRPCRoute", "grpcroutes"), Resource("TLSRoute", "tlsroutes"), Resource("TCPRoute", "tcproutes"),
        Resource("UDPRoute", "udproutes"),
    ];

    public static ResourceType BackendTlsPolicies { get; } = Resource("BackendTLSPolicy", "backendtlspolicies");

    /// <summary>Older releases of the definitions do not serve <c>v1</c> of this resource.</summary>
    public static ResourceType Grants { get; } =
        new() { Group = Group, Version = "v1beta1", Kind = "ReferenceGrant", Plural = "referencegrants" };

    /// <summary>Whether an object of Gateway API may refer to an object of the core group.</summary>
    public static bool MayRefer(IEnumerable<ReferenceGrant> grants, (string Kind, string Namespace) from,
        (string Kind, string Namespace, string Name) to) =>
        from.Namespace == to.Namespace || grants.Any(grant => grant.Namespace == to.Namespace && grant.Spec is { } spec
            && spec.From.Any(f => f.Group == Group && f.Kind == from.Kind && f.Namespace == from.Namespace)
            && spec.To.Any(t => t.Group.Length == 0 && t.Kind == to.Kind && (t.Name ?? to.Name) == to.Name));

    public static bool IsSecret(ObjectRef reference) => reference is { Group: "", Kind: null or "Secret" };

    public static bool IsConfigMap(ObjectRef reference) => reference is { Group: "", Kind: "ConfigMap" };

    /// <summary>Why the selector is invalid, or null. The definitions do not validate selectors.</summary>
    public static string? SelectorError(LabelSelector? selector)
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

    private static ResourceType Resource(string kind, string plural) =>
        new() { Group = Group, Version = "v1", Kind = kind, Plural = plural };
}
