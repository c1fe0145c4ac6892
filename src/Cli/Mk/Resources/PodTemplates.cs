using System.Text.Json.Nodes;
using MiniKube.Machinery.Api.Records;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.Cli.Mk.Resources;

/// <summary>Compares the pod templates of revisions with that of their workload.</summary>
internal static class PodTemplates
{
    private const string HashLabel = "pod-template-hash";

    /// <summary>The template as its deployment had it, without the label that the deployment controller adds.</summary>
    public static PodTemplateSpec WithoutHash(PodTemplateSpec template) => template.Metadata?.Labels is { } labels
        ? template with { Metadata = template.Metadata with { Labels = labels.Where(l => l.Key != HashLabel).ToDictionary() } }
        : template;

    /// <summary>Whether both describe the same pods, apart from that label.</summary>
    public static bool AreSame(PodTemplateSpec? a, PodTemplateSpec? b) =>
        a is not null && b is not null && JsonNode.DeepEquals(Comparable(a), Comparable(b));

    /// <summary>In a ControllerRevision, a container has <c>resources</c> even if they are empty.</summary>
    private static JsonObject Comparable(PodTemplateSpec template)
    {
        static Container[] Filled(IReadOnlyList<Container>? all) =>
            [.. (all ?? []).Select(c => c with { Resources = c.Resources ?? new() })];
        var spec = template.Spec ?? new();
        spec = spec with { Containers = Filled(spec.Containers), InitContainers = Filled(spec.InitContainers) };
        return ApiJson.ToDocument(WithoutHash(template) with { Spec = spec });
    }
}
