using System.Text.Json.Nodes;
using MiniKube.Machinery.Formats.Yaml;
using MiniKube.Twins.Tests.Common;

namespace MiniKube.Twins.Tests.Kubelet.Cases;

/// <summary>One step of a case, such as <c>wait Ready</c>. The README lists the verbs.</summary>
internal sealed record CaseStep(string Verb, string Argument, JsonNode? Body)
{
    public static CaseStep Parse(string line, JsonNode? body = null)
    {
        var words = line.Split(' ', 2);
        return new(words[0], words.ElementAtOrDefault(1) ?? "", body);
    }

    public override string ToString() => $"{Verb} {Argument} {Body?.ToJsonString()}".TrimEnd();
}

/// <summary>A pod and what happens to it.</summary>
internal sealed record KubeletCase(string Name, IReadOnlyList<CaseStep> Steps)
{
    /// <summary>The cases in the YAML files of this folder.</summary>
    public static IReadOnlyList<KubeletCase> Written { get; } =
    [
        .. Directory.GetFiles(Path.Combine(TwinFiles.Folder, "Kubelet", "Cases"), "*.yaml").Order()
            .SelectMany(file => YamlDocuments.Parse(File.ReadAllText(file))[0].AsObject())
            .Select(entry => Parse(entry.Key, entry.Value!.AsArray())),
    ];

    public bool RestartsKubelet => Steps.Any(step => step.Verb == "restart-kubelet");

    /// <summary>Whether a simulated node can play the case.</summary>
    public bool IsSimulated => Steps.Any(step => step.Verb == "simulate");

    /// <summary>Whether containers start or stop at the same time, so that only the order of each one's own lines is compared.</summary>
    public bool HasRacingContainers => Name.StartsWith(SeededCases.Prefix, StringComparison.Ordinal)
        || Steps.Any(step => step.Verb == "debug" || (step.Verb == "start" && step.Body!["containers"]!.AsArray().Count > 1));

    /// <summary>Covers everything that a real node is given.</summary>
    public string Digest => TwinFiles.Digest(string.Join('\n', Steps.Where(step => step.Verb != "simulate")));

    /// <param name="items">Each is a line of steps that are separated by semicolons, or a map from one step to its body.</param>
    public static KubeletCase Parse(string name, JsonArray items) => new(name, [.. items.SelectMany(StepsOf)]);

    private static IEnumerable<CaseStep> StepsOf(JsonNode? item) => item is JsonObject step
        ? step.Select(entry => CaseStep.Parse(entry.Key, entry.Value))
        : item!.ToString().Split("; ").Select(line => CaseStep.Parse(line));
}
