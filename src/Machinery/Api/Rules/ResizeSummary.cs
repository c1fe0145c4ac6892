using System.Text.Json.Nodes;
using MiniKube.Machinery.Api.Records;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.Machinery.Api.Rules;

/// <summary>A pod's resources for the events of a resize, in the JSON format of Kubernetes.</summary>
public static class ResizeSummary
{
    public static string Of(Pod pod, string? error = null)
    {
        static JsonArray List(IEnumerable<Container> containers) => new(
            [.. containers.Select(c => new JsonObject { ["name"] = c.Name, ["resources"] = ApiJson.ToDocument(c.Resources ?? new()) })]);
        var summary = new JsonObject();
        if (pod.Spec?.InitContainers is { Count: > 0 } init) summary["initContainers"] = List(init);
        summary["containers"] = List(pod.Spec?.Containers ?? []);
        summary["generation"] = pod.Metadata?.Generation ?? 0;
        if (error is not null) summary["error"] = error;
        return summary.ToJsonString(ApiJson.Options);
    }
}
