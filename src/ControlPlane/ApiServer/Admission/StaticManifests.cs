using System.Text.Json.Nodes;
using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.ControlPlane.ApiServer.Registry;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.ControlPlane.ApiServer.Requests.Validation;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Schema;
using MiniKube.Machinery.Formats.Yaml;
using MiniKube.Machinery.Hosting.Options;
using static MiniKube.ControlPlane.ApiServer.Configuration.ConfigurationFile;

namespace MiniKube.ControlPlane.ApiServer.Admission;

/// <summary>The policies or webhook configurations in the <c>staticManifestsDir</c> of one plugin. They apply before those in the store,
/// and also to the kinds that configure admission. Immutable.</summary>
internal sealed class StaticManifests
{
    private readonly Dictionary<string, SortedObjects> _byResource = new(StringComparer.Ordinal);

    public static StaticManifests None { get; } = new();

    /// <param name="contexts">One for each kind that the folder may hold, in which its objects are validated.</param>
    /// <exception cref="ConfigurationException">A file cannot be read, or has a mistake.</exception>
    public static StaticManifests Load(string folder, IReadOnlyList<RequestContext> contexts) => Within("staticManifestsDir", () =>
    {
        Require(Directory.Exists(folder), folder, "must be a directory");
        var manifests = new StaticManifests();
        var files = Directory.GetFiles(folder).Where(f => Path.GetExtension(f).ToLowerInvariant() is ".yaml" or ".yml" or ".json");
        foreach (var file in files.Order(StringComparer.Ordinal))
            Within($"error loading {file}", () => manifests.Read(file, contexts));

        manifests.CheckBindings();
        return manifests;
    });

    /// <param name="resource">Such as <c>validatingadmissionpolicies</c>.</param>
    public SortedObjects Of(string resource) => _byResource.GetValueOrDefault(resource, SortedObjects.Empty);

    private StaticManifests Read(string file, IReadOnlyList<RequestContext> contexts)
    {
        foreach (var document in YamlDocuments.Parse(File.ReadAllText(file)).SelectMany(ItemsOf))
        {
            var kind = $"{document["apiVersion"]} {document["kind"]}";
            var context = contexts.FirstOrDefault(c => kind == $"{c.Resource.GroupVersion} {c.Resource.Kind}");
            Require(context is not null, "kind", $"expected {string.Join(" or ", contexts.Select(c => c.Resource.Kind))}, got \"{kind}\"");
            Add(context.Resource.Resource, Validated(context, document));
        }

        return this;
    }

    private static IEnumerable<JsonObject> ItemsOf(JsonNode? document)
    {
        Require(document is JsonObject, "a document", "must be an object");
        return document["items"] is JsonArray items ? items.SelectMany(ItemsOf) : [document.AsObject()];
    }

    private static ApiObject Validated(RequestContext context, JsonObject document)
    {
        var decoded = StrictDecoder.Decode(document, context.Resource.Schema);
        if (decoded.Problems.Count > 0)
            throw new ConfigurationException(decoded.StrictError);

        var obj = new ApiObject(decoded.Object);
        try
        {
            DocumentRules.Default(context.Resource, obj, c: context);
            DocumentRules.ValidateCreate(context, obj);
        }
        catch (StatusException e)
        {
            throw new ConfigurationException(e.Message);
        }

        CheckSelfContained(obj);
        return obj;
    }

    /// <summary>A static manifest must work before the store answers, so it cannot refer to a stored object.</summary>
    private static void CheckSelfContained(ApiObject obj)
    {
        const string Unsupported = "is not supported for static manifests";
        var quoted = $"\"{obj.Metadata.Name}\"";
        Require(StaticNames.IsStatic(obj.Metadata.Name), quoted, $"must have a name ending with \"{StaticNames.Suffix}\"");
        if (obj.Kind.EndsWith("Policy", StringComparison.Ordinal))
            Require(PolicyParamAccess.SpecOf(obj)?.ParamKind is null, quoted, $"spec.paramKind {Unsupported}");
        if (obj.Kind.EndsWith("Binding", StringComparison.Ordinal))
            Require(PolicyParamAccess.BindingOf(obj)?.ParamRef is null, quoted, $"spec.paramRef {Unsupported}");
        foreach (var webhook in obj.Document["webhooks"] as JsonArray ?? [])
            Require(webhook?["clientConfig"]?["service"] is null, quoted, $"clientConfig.service {Unsupported}; use clientConfig.url");
    }

    private void Add(string resource, ApiObject obj)
    {
        var name = obj.Metadata.Name;
        Require(Of(resource).Find(name) is null, "metadata.name", $"duplicate name \"{name}\"");
        _byResource[resource] = Of(resource).With(new StoredObject
        {
            Namespace = "",
            Name = name,
            Key = name,
            ResourceVersion = 0,
            Labels = new Dictionary<string, string>(StringComparer.Ordinal),
            Fields = [],
            Json = obj.Json,
        });
    }

    private void CheckBindings()
    {
        foreach (var type in (string[])["validating", "mutating"])
        {
            foreach (var binding in Of($"{type}admissionpolicybindings").Range())
            {
                var policy = PolicyParamAccess.BindingOf(new ApiObject(binding.Parse()))?.PolicyName ?? "";
                Require(Of($"{type}admissionpolicies").Find(policy) is not null, $"binding \"{binding.Name}\"",
                    $"references policy \"{policy}\" which does not exist in the manifest directory");
            }
        }
    }
}
