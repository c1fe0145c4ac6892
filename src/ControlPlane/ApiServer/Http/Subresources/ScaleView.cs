using System.Text.Json.Nodes;
using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Records;
using MiniKube.Machinery.Api.Types.Autoscaling;

namespace MiniKube.ControlPlane.ApiServer.Http.Subresources;

/// <summary>Shows an object as an autoscaling/v1 Scale. Works on documents, since kinds without a record can be scaled too.</summary>
public static class ScaleView
{
    public static Scale Of(ApiObject obj, ScalePaths paths)
    {
        ObjectMeta metadata = obj.Document["metadata"] is { } node ? ApiJson.FromDocument<ObjectMeta>(node) : new ObjectMeta();
        string selector = SelectorText(At(obj.Document, paths.Selector));
        return new Scale
        {
            Kind = "Scale",
            ApiVersion = "autoscaling/v1",
            Metadata = new ObjectMeta
            {
                Name = metadata.Name,
                Namespace = metadata.Namespace,
                Uid = metadata.Uid,
                ResourceVersion = metadata.ResourceVersion,
                CreationTimestamp = metadata.CreationTimestamp,
            },
            Spec = new ScaleSpec { Replicas = Number(At(obj.Document, paths.SpecReplicas)) is not 0 and var replicas ? replicas : null },
            Status = new ScaleStatus
            {
                Replicas = Number(At(obj.Document, paths.StatusReplicas)),
                Selector = selector.Length > 0 ? selector : null,
            },
        };
    }

    /// <summary>Writes the scale's replicas into the object.</summary>
    /// <exception cref="StatusException">422: a negative number.</exception>
    public static void Write(Scale scale, ApiObject obj, ScalePaths paths)
    {
        int replicas = scale.Spec?.Replicas ?? 0;
        if (replicas < 0)
            throw ApiErrors.Invalid(
                new GroupKind("autoscaling", "Scale"),
                obj.Metadata.Name,
                [FieldError.Invalid(FieldPath.Of("spec", "replicas"), replicas, "must be greater than or equal to 0")]);
        JsonObject parent = obj.Edit();
        foreach (string step in paths.SpecReplicas.AsSpan(0, paths.SpecReplicas.Length - 1))
        {
            if (parent[step] is not JsonObject next)
                parent[step] = next = [];
            parent = next;
        }
        parent[paths.SpecReplicas[^1]] = replicas;
    }

    /// <summary>A label selector, a plain map of labels, or the text of a custom resource, in the form of a query.</summary>
    internal static string SelectorText(JsonNode? node)
    {
        if (node is not JsonObject selector)
            return node is JsonValue value && value.TryGetValue(out string? text) ? text : "";
        bool isSelector = selector.Count == 0 || selector.ContainsKey("matchLabels") || selector.ContainsKey("matchExpressions");
        var terms = new List<string>();
        foreach (var (key, value) in (isSelector ? selector["matchLabels"] as JsonObject : selector) ?? [])
            terms.Add($"{key}={value}");
        foreach (JsonObject e in (selector["matchExpressions"] as JsonArray ?? []).OfType<JsonObject>())
            terms.Add(Expression(e));
        return string.Join(',', terms.OrderBy(term => term.TrimStart('!').Split('=', ' ')[0], StringComparer.Ordinal));
    }

    private static string Expression(JsonObject expression)
    {
        string key = $"{expression["key"]}";
        string values = string.Join(',', (expression["values"] as JsonArray ?? []).Select(v => $"{v}"));
        return $"{expression["operator"]}" switch
        {
            "In" => $"{key} in ({values})",
            "NotIn" => $"{key} notin ({values})",
            "DoesNotExist" => $"!{key}",
            _ => key,
        };
    }

    private static JsonNode? At(JsonObject obj, string[] path)
    {
        JsonNode? node = path.Length == 0 ? null : obj;
        foreach (string step in path)
            node = (node as JsonObject)?[step];
        return node;
    }

    private static int Number(JsonNode? node) => node is JsonValue value && value.TryGetValue(out int number) ? number : 0;
}
