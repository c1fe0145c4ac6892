using System.Text.Json;
using System.Text.Json.Nodes;
using MiniKube.Twins.Tests.Common;

namespace MiniKube.Twins.Tests.Scheduler.Inputs;

/// <summary>A cluster, and the pods that are scheduled in it in turn. The objects already have the defaults that matter.</summary>
internal sealed record Scenario(JsonObject Configuration, List<JsonObject> Objects, List<Question> Questions)
{
    /// <summary>The namespaces, each with its label <c>team</c>.</summary>
    public static IReadOnlyDictionary<string, string> Teams { get; } = Draw.Map(("a", "x"), ("b", "x"), ("c", "y"));

    public string Digest() => TwinFiles.Digest(JsonSerializer.Serialize(this));
}

/// <summary>A pod to schedule. Afterwards it is deleted, and its victims are restored. Its devices stay allocated.</summary>
internal sealed record Question(JsonObject Pod, string StartTime)
{
    /// <summary>Whether the pod stays instead: on its node, or nominated while its victims terminate.</summary>
    public bool Stays { get; init; }

    /// <summary>Whether the pod is never bound, because nobody provides its volumes.</summary>
    public bool WaitsForVolume { get; init; }

    /// <summary>Whether no attempt is expected. The pod stays until the end, so that a late attempt is noticed.</summary>
    public bool IsHeld { get; init; }

    public string Name => (string)Pod["metadata"]!["name"]!;

    public JsonObject RunningOn(string node)
    {
        var running = Pod.DeepClone().AsObject();
        running["spec"]!["nodeName"] = node;
        running["status"] = Draw.Json(new { startTime = StartTime });
        return running;
    }
}
