using System.Text.Json;
using MiniKube.Machinery.Formats.Yaml;

namespace MiniKube.Twins.Tests.Common;

/// <summary>An entry in the list of the differences from Kubernetes that remain on purpose.</summary>
/// <param name="Component"><c>scheduler</c>, <c>controllers</c>, <c>kubelet</c>, <c>dns</c> or <c>proxy</c>.</param>
/// <param name="Name">The name under which a twin counts the difference.</param>
/// <param name="Kubernetes">What the original does.</param>
/// <param name="MiniKube">What our component does.</param>
/// <param name="Gains">The user who gains by the difference, and how.</param>
internal sealed record KnownDifference(string Component, string Name, string Kubernetes, string MiniKube, string Gains)
{
    public static IReadOnlyList<KnownDifference> All { get; } = JsonSerializer.Deserialize<KnownDifference[]>(
        YamlDocuments.ToJson(File.ReadAllBytes(Path.Combine(TwinFiles.Folder, "differences.yaml"))), JsonSerializerOptions.Web)!;

    /// <summary>A twin accepts a difference only while the list has an entry of its name.</summary>
    public static bool IsListed(string component, string name) => All.Any(entry => entry.Component == component && entry.Name == name);
}
