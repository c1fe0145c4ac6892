using MiniKube.Machinery.Api.Catalogue;
using MiniKube.Machinery.Api.Meta;

namespace MiniKube.Machinery.Controllers.Gateways;

/// <summary>The resources of Gateway API, and its rule for references between namespaces.</summary>
public static class GatewayApi
{
    public const string Group = "gateway.networking.k8s.io";

    public static ResourceType Classes { get; } =
        new() { Group = Group, Version = "v1", Kind = "GatewayClass", Plural = "gatewayclasses", Namespaced = false };

    public static ResourceType Gateways { get; } = new() { Group = Group, Version = "v1", Kind = "Gateway", Plural = "gateways" };

    public static ResourceType HttpRoutes { get; } = new() { Group = Group, Version = "v1", Kind = "HTTPRoute", Plural = "httproutes" };

    public static ResourceType BackendTlsPolicies { get; } =
        new() { Group = Group, Version = "v1", Kind = "BackendTLSPolicy", Plural = "backendtlspolicies" };

    /// <summary>Older releases of the definitions do not serve <c>v1</c> of this resource.</summary>
    public static ResourceType Grants { get; } =
        new() { Group = Group, Version = "v1beta1", Kind = "ReferenceGrant", Plural = "referencegrants" };

    /// <summary>Whether an object of Gateway API may refer to an object of the core group.</summary>
    public static bool MayRefer(IEnumerable<ReferenceGrant> grants, (string Kind, string Namespace) from,
        (string Kind, string Namespace, string Name) to) =>
        from.Namespace == to.Namespace || grants.Any(grant => grant.Namespace == to.Namespace && grant.Spec is { } spec
            && spec.From.Any(f => f.Group == Group && f.Kind == from.Kind && f.Namespace == from.Namespace)
            && spec.To.Any(t => t.Group.Length == 0 && t.Kind == to.Kind && (t.Name ?? to.Name) == to.Name));

    public static bool IsSecret(SecretRef reference) => reference is { Group: "", Kind: null or "Secret" };
}
