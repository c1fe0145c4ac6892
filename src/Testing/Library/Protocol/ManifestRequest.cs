using System.Text.Json.Nodes;

namespace MiniKube.Testing.Protocol;

/// <param name="Name">What errors call the file.</param>
/// <param name="Text">YAML or JSON, with any number of documents.</param>
internal sealed record ManifestText(string Name, string Text);

/// <summary>The body of <c>POST /testing/manifests</c>.</summary>
internal sealed record ManifestRequest(IReadOnlyList<ManifestText> Files);

/// <param name="Source">The file and the number of the document. Empty documents are not counted.</param>
internal sealed record ManifestObject(string Source, JsonObject Object);

/// <summary>The response to <c>GET /testing/resources</c>.</summary>
internal sealed record FoundResource(string Root, string Group, string ApiVersion, string Kind, string Plural, bool Namespaced);
