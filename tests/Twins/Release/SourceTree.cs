using System.Text.Json.Nodes;
using MiniKube.Machinery.Formats.Yaml;
using MiniKube.Twins.Tests.Common;

namespace MiniKube.Twins.Tests.Release;

/// <summary>The source of one release of Kubernetes. Paths are relative to its root.</summary>
internal sealed class SourceTree(string root)
{
    /// <exception cref="InputException">There is no such file.</exception>
    public string Text(string path) => File.Exists(Path.Combine(root, path))
        ? File.ReadAllText(Path.Combine(root, path))
        : throw new InputException($"{root} is not the source of Kubernetes, because it has no file {path}");

    public JsonNode Json(string path) => JsonNode.Parse(Text(path))!;

    public JsonNode Yaml(string path) => YamlDocuments.ParseFirst(Text(path), out _)!;

    /// <summary>The texts of the Go files below a folder, without tests and without the declarations of feature gates.</summary>
    public IEnumerable<string> GoFiles(string folder) => Directory
        .EnumerateFiles(Path.Combine(root, folder), "*.go", SearchOption.AllDirectories)
        .Where(file => !file.EndsWith("_test.go", StringComparison.Ordinal) && !file.Contains("/pkg/features/", StringComparison.Ordinal))
        .Select(File.ReadAllText);
}

internal static class JsonLists
{
    /// <summary>The items of a list, which may be absent.</summary>
    public static IEnumerable<JsonNode> Items(this JsonNode? list) => list?.AsArray().OfType<JsonNode>() ?? [];

    /// <inheritdoc cref="Items"/>
    public static IEnumerable<string> Texts(this JsonNode? list) => list.Items().Select(item => (string)item!);
}
