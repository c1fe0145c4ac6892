using System.Text.Json.Nodes;

namespace MiniKube.Twins.Tests.Kubelet.Cases;

/// <summary>What one node showed in one case, without names, addresses and times that vary from run to run.</summary>
internal sealed record Observation
{
    /// <summary>The value of a field that stands for an event.</summary>
    public const string Recorded = "recorded";

    /// <summary>The fields of each status that the case looked at, the events, and the answers to other requests.</summary>
    public Dictionary<string, string> Fields { get; init; } = [];

    /// <summary>For each look: the phase, the readiness, and each container's exit code and restarts.</summary>
    public List<string> Outcomes { get; init; } = [];

    /// <summary>The lines that containers, hooks and probes wrote.</summary>
    public List<string> Journal { get; init; } = [];

    /// <summary>The seconds that each wait took, or null if it timed out.</summary>
    public Dictionary<string, double?> Waits { get; init; } = [];

    /// <summary>Each state of the pod with its time. It explains differences, and is not compared.</summary>
    public List<string> Trail { get; init; } = [];

    /// <summary>The pod as the API server stored it after each of the case's writes to it. A replay needs no API server.</summary>
    public List<JsonObject> Writes { get; init; } = [];
}
