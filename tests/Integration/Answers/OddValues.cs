using System.Text.Json.Nodes;
using MiniKube.Machinery.Api.Catalogue;
using MiniKube.Machinery.Api.Patch;
using MiniKube.Machinery.Formats.Yaml;

namespace MiniKube.Integration.Tests.Answers;

/// <summary>The requests for the objects in <c>testdata/odd.yaml</c>. Each is created, and a custom object is also read as a Table.
/// Those named <c>patched</c> also get patches of several media types.</summary>
internal static class OddValues
{
    public const string Name = "odd";

    public static List<Request> Requests() =>
        [.. YamlDocuments.Parse(File.ReadAllText($"{Recording.Folder}/{Name}.yaml")).Cast<JsonObject>().SelectMany(For)];

    private static IEnumerable<Request> For(JsonObject obj)
    {
        var (version, kind, name) = ((string)obj["apiVersion"]!, (string)obj["kind"]!, (string)obj["metadata"]!["name"]!);
        ResourceType? builtIn = BuiltInResources.ForKind(version, kind);
        string path = builtIn?.Path(Name) ?? $"/apis/{version}/{kind.ToLowerInvariant()}s";
        yield return new($"{kind} {name}", "POST", path, obj);
        if (kind == "CustomResourceDefinition")
        {
            string objects = $"/apis/{obj["spec"]!["group"]}/v1/{obj["spec"]!["names"]!["plural"]}";
            yield return new($"{kind} {name} is served", "GET", objects) { Until = "items", OnlyRows = true };
        }

        if (builtIn is null)
        {
            yield return new($"{kind} {name} as a Table", "GET", $"{path}/{name}?includeObject=None")
            {
                Accept = "application/json;as=Table;g=meta.k8s.io;v=v1",
                OnlyRows = true,
            };
        }

        if (name != "patched") yield break;
        foreach (string type in (string[])["application/json", "text/plain", PatchMediaTypes.StrategicMerge])
            yield return new($"{kind} {name} as {type}", "PATCH", $"{path}/{name}", new JsonObject(), type);
    }
}
