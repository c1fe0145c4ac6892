using MiniKube.Machinery.Api;
using MiniKube.Machinery.Api.Catalogue;
using MiniKube.Machinery.Api.Schema;
using MiniKube.Machinery.Api.Types.Metrics;

namespace MiniKube.ControlPlane.ApiServer.OpenApi;

/// <summary>The resources of <c>metrics.k8s.io/v1beta1</c> with their schemas. Unlike Kubernetes, the API server describes them if their
/// server publishes no OpenAPI documents, as ours and that of a simulated cluster do not.</summary>
internal static class MetricsResources
{
    private const string Group = "metrics.k8s.io";
    private const string Version = "v1beta1";

    private static readonly ResourceType[] All =
        [Of<NodeMetrics>("nodes", isNamespaced: false), Of<PodMetrics>("pods", isNamespaced: true)];

    /// <summary>Those that are among the given resources, always as the same instances.</summary>
    public static IEnumerable<ResourceType> Among(IEnumerable<ResourceType> resources) =>
        All.Where(own => resources.Any(other => (other.ApiVersion, other.Plural, other.Kind) == (own.ApiVersion, own.Plural, own.Kind)));

    private static ResourceType Of<T>(string plural, bool isNamespaced) => new()
    {
        Group = Group,
        Version = Version,
        Kind = typeof(T).Name,
        Plural = plural,
        Namespaced = isNamespaced,
        Verbs = ["get", "list"],
        LazySchema = new(() => OpenApiSchemaReader.KindOf(SchemaRegistry.For<T>(), new ApiKindAttribute(Group, Version, typeof(T).Name),
            $"io.k8s.metrics.pkg.apis.metrics.{Version}.{typeof(T).Name}")),
    };
}
