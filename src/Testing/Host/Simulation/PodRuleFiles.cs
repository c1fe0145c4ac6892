using System.Text.Json;
using System.Text.Json.Nodes;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Cluster.Manifests;
using MiniKube.Machinery.Formats;
using MiniKube.Node.Simulator.Behaviors;
using MiniKube.Testing.Host.Api;

namespace MiniKube.Testing.Host.Simulation;

/// <summary>Reads rules from YAML or JSON, one from each document.</summary>
internal static class PodRuleFiles
{
    /// <exception cref="StatusException">400: there is no rule, or one is not valid.</exception>
    public static List<PodRuleSpec> Read(string text, TestingJson json)
    {
        List<PodRuleSpec> rules = [];
        try
        {
            foreach (var document in ManifestDocuments.Read(text, warning => throw new DecodeException(warning)))
                rules.Add(Read(document, json));
        }
        catch (Exception e) when (e is DecodeException or FormatException or JsonException)
        {
            throw ApiErrors.BadRequest($"rule {rules.Count + 1}: {(e is JsonException bad ? TestingJson.Explain(bad) : e.Message)}", e);
        }

        return rules.Count > 0 ? rules : throw ApiErrors.BadRequest("no rule was given");
    }

    /// <summary>Unlike in a pod, an annotation does not have to be a string: a number, a switch or a list stands for its JSON.</summary>
    private static PodRuleSpec Read(JsonNode document, TestingJson json)
    {
        if (document is not JsonObject) throw new FormatException("a rule must be an object; separate rules with ---");
        if (document["annotations"] is JsonObject annotations)
        {
            foreach (var (key, value) in annotations.Where(a => a.Value?.GetValueKind() != JsonValueKind.String).ToList())
                annotations[key] = value?.ToJsonString() ?? "";
        }

        var rule = document.Deserialize(json.Of<PodRuleSpec>())!;
        rule.Validate();
        return rule;
    }
}
