using System.Text.Json.Nodes;
using MiniKube.Machinery.Api.Quantities;

namespace MiniKube.ControlPlane.ApiServer.Resources.Autoscaling;

/// <summary>Converts metrics and behavior between the form of v2 and the one that they have in the annotations of v1. The functions change
/// their argument, and leave what is malformed as it is. An annotation may also have the form of v2.</summary>
internal static class AutoscalerAnnotations
{
    private static readonly Member Name = new("metricName", "metric", "name");
    private static readonly Member Selector = new("selector", "metric", "selector");
    private static readonly Member MetricSelector = new("metricSelector", "metric", "selector");

    private static readonly Dictionary<string, Member[]> Targets = Sources("target");
    private static readonly Dictionary<string, Member[]> Values = Sources("current");

    /// <summary>A member of a metric's source in v1, and its path in v2.</summary>
    /// <param name="IsAlwaysSet">Whether v1 has zero where v2 has nothing.</param>
    private sealed record Member(string InV1, string Parent, string InV2, bool IsAlwaysSet = false);

    /// <param name="member">The name of the value in v2.</param>
    public static JsonNode? ToV1(string member, JsonNode? value) => member switch
    {
        "metrics" => EachSource(value, Targets, SourceToV1),
        "currentMetrics" => EachSource(value, Values, SourceToV1),
        "behavior" => WithInitials(value, char.ToUpperInvariant),
        _ => value,
    };

    /// <param name="member">The name of the value in v2.</param>
    public static JsonNode? ToV2(string member, JsonNode? value) => member switch
    {
        "metrics" => EachSource(value, Targets, SourceToV2),
        "currentMetrics" => EachSource(value, Values, SourceToV2),
        "behavior" => WithInitials(value, char.ToLowerInvariant),
        _ => value,
    };

    /// <param name="amount">The member that has the amounts in v2. In v1, it is the prefix of their names.</param>
    private static Dictionary<string, Member[]> Sources(string amount)
    {
        Member value = new($"{amount}Value", amount, "value"), average = new($"{amount}AverageValue", amount, "averageValue");
        bool isStatus = amount == "current";
        Member[] resource = [new($"{amount}AverageUtilization", amount, "averageUtilization"), average with { IsAlwaysSet = isStatus }];
        return new(StringComparer.Ordinal)
        {
            ["object"] = [Name, value with { IsAlwaysSet = true }, Selector, average with { InV1 = "averageValue" }],
            ["pods"] = [Name, average with { IsAlwaysSet = true }, Selector],
            ["resource"] = resource,
            ["containerResource"] = resource,
            ["external"] = [Name, MetricSelector, value with { IsAlwaysSet = isStatus }, average],
        };
    }

    private static JsonNode? EachSource(
        JsonNode? metrics, Dictionary<string, Member[]> sources, Action<string, JsonObject, Member[]> convert)
    {
        foreach (JsonObject metric in (metrics as JsonArray ?? []).OfType<JsonObject>())
        {
            foreach (var (kind, members) in sources)
                if (metric[kind] is JsonObject source)
                    convert(kind, source, members);
        }
        return metrics;
    }

    private static void SourceToV1(string kind, JsonObject source, Member[] members)
    {
        foreach (Member member in members)
        {
            if ((Take(source[member.Parent] as JsonObject, member.InV2) ?? (member.IsAlwaysSet ? "0" : null)) is { } value)
                source[member.InV1] = value;
        }
        foreach (Member member in members)
            source.Remove(member.Parent);
        if (kind == "object" && Take(source, "describedObject") is { } described)
            source.Insert(0, "target", described);
    }

    private static void SourceToV2(string kind, JsonObject source, Member[] members)
    {
        if (source.ContainsKey("metric") || source.ContainsKey("current") || (kind != "object" && source.ContainsKey("target")))
            return;
        if (Take(source, "target") is { } described)
            source["describedObject"] = described;
        foreach (Member member in members)
        {
            JsonNode parent = source[member.Parent] ??= new JsonObject();
            if ((Take(source, member.InV1) ?? (member.IsAlwaysSet ? "0" : null)) is { } value)
                parent[member.InV2] = value;
        }
        if (source["target"] is JsonObject target)
            SetType(kind, target);
    }

    private static void SetType(string kind, JsonObject target)
    {
        bool isAverage = target.ContainsKey("averageValue");
        if (kind == "object" && isAverage && Quantity.TryParse($"{target["value"]}", out Quantity value) && value.Sign == 0)
            target.Remove("value");
        target["type"] = target.ContainsKey("averageUtilization") ? "Utilization"
            : target.ContainsKey("value") && !(kind == "object" && isAverage) ? "Value"
            : "AverageValue";
    }

    private static JsonNode? Take(JsonObject? parent, string name) =>
        parent is not null && parent.Remove(name, out JsonNode? value) ? value : null;

    /// <summary>The behavior has the names of Kubernetes' internal types, which start with a capital letter.</summary>
    private static JsonNode? WithInitials(JsonNode? node, Func<char, char> change)
    {
        if (node is JsonArray list)
            return new JsonArray([.. list.Select(item => WithInitials(item, change))]);
        if (node is not JsonObject members)
            return node?.DeepClone();
        var renamed = new JsonObject();
        foreach (var (name, value) in members.Where(m => m.Key.Length > 0))
            renamed[change(name[0]) + name[1..]] = WithInitials(value, change);
        return renamed;
    }
}
