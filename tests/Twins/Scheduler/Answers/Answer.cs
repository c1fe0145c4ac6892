using System.Text.Json.Nodes;

namespace MiniKube.Twins.Tests.Scheduler.Answers;

/// <summary>What a scheduler decided in its attempt for one pod.</summary>
internal sealed record Answer
{
    /// <summary>Whether the pod was not tried at all.</summary>
    public bool IsHeld { get; init; }

    /// <summary>Null if no node was found.</summary>
    public string? Node { get; init; }

    /// <summary>The feasible nodes with their points. A single node has 0.</summary>
    public Dictionary<string, long> Scores { get; init; } = [];

    public string Message { get; init; } = "";

    public string Nominated { get; init; } = "";

    /// <summary>Sorted by name.</summary>
    public IReadOnlyList<string> Victims { get; init; } = [];

    /// <summary>The other pods that have lost their nomination, sorted by name.</summary>
    public IReadOnlyList<string> Displaced { get; init; } = [];

    /// <summary>The new allocations by claim. The claim for extended resources has the pod's name.</summary>
    public Dictionary<string, JsonObject> Allocations { get; init; } = [];

    public IEnumerable<string> Devices() => Allocations.OrderBy(a => a.Key, StringComparer.Ordinal).SelectMany(
        a => a.Value["devices"]!["results"]!.AsArray().Select(r => $"{a.Key}/{r!["request"]}={r["pool"]}/{r["device"]}"));

    public override string ToString()
    {
        if (IsHeld) return "is not tried";
        if (Node is null)
            return $"{Message} nominated={Nominated} victims={string.Join(',', Victims)} displaced={string.Join(',', Displaced)}";
        var scores = Scores.OrderBy(s => s.Key, StringComparer.Ordinal).Take(12).Select(s => $"{s.Key}={s.Value}");
        return $"{Node} of {Scores.Count} nodes: {string.Join(' ', scores.Concat(Devices()))}";
    }
}

/// <param name="Digest">That of the seed's scenario.</param>
internal sealed record RecordedSeed(int Seed, string Digest, IReadOnlyList<Answer> Answers);

/// <param name="Written">The output of <c>--write-config-to</c>. Null if the configuration was refused.</param>
internal sealed record RecordedConfiguration(string Text, string? Written);

internal sealed record Recording(IReadOnlyList<RecordedSeed> Seeds, IReadOnlyList<RecordedConfiguration> Configurations)
{
    public const string DefaultPath = "Scheduler/recording.json.br";
}
