using System.Text.Json;
using System.Text.Json.Nodes;
using MiniKube.Machinery.Api;
using MiniKube.Machinery.Api.Catalogue;
using MiniKube.Machinery.Api.Schema;
using MiniKube.Machinery.Formats.Yaml;

namespace MiniKube.Integration.Tests.Answers;

/// <summary>A valid object of a kind, and apart from it a valid status.</summary>
internal sealed record Sample(ResourceType Type, JsonObject Object, JsonNode? Status)
{
    public string Name => (string)Object["metadata"]!["name"]!;

    /// <summary>Each kind has its own, so that a quota or a limit range does not affect other samples.</summary>
    public string Namespace => Type.Singular;

    public string Collection => Type.Path(Namespace);

    public string Path => Type.Path(Namespace, Name);

    public bool IsDefinition => Type.Kind == "CustomResourceDefinition";

    public static List<Sample> Read(string file)
    {
        List<Sample> samples = [];
        foreach (JsonObject obj in YamlDocuments.Parse(File.ReadAllText(file)).Cast<JsonObject>())
        {
            obj.Remove("status", out JsonNode? status);
            ResourceType? builtIn = BuiltInResources.ForKind((string)obj["apiVersion"]!, (string)obj["kind"]!);
            obj["metadata"] ??= new JsonObject();
            if (builtIn?.Can("get") != false) obj["metadata"]!["name"] ??= "sample"; // a review has no name
            samples.Add(new Sample(builtIn ?? DefinedBy(samples.Last(s => s.IsDefinition).Object["spec"]!), obj, status));
        }

        return samples;
    }

    public bool Has(string subresource) => Type.Subresources.Any(s => s.Name == subresource);

    private static ResourceType DefinedBy(JsonNode spec)
    {
        JsonNode version = spec["versions"]![0]!;
        var kind = new ApiKindAttribute((string)spec["group"]!, (string)version["name"]!, (string)spec["names"]!["kind"]!);
        return new ResourceType
        {
            Group = kind.Group,
            Version = kind.Version,
            Kind = kind.Kind,
            Plural = (string)spec["names"]!["plural"]!,
            Subresources = [.. version["subresources"]!.AsObject().Select(s => new SubresourceType(s.Key))],
            Schema = OpenApiSchemaReader.ReadKind(JsonElement.Parse(version["schema"]!["openAPIV3Schema"]!.ToJsonString()), kind, kind.Kind),
        };
    }
}
