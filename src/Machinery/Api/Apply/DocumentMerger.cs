using System.Text.Json.Nodes;
using MiniKube.Machinery.Api.Schema;

namespace MiniKube.Machinery.Api.Apply;

/// <summary>Lays an applied configuration over the live object: maps by key, keyed lists and sets by element, all else replaced.</summary>
internal static class DocumentMerger
{
    public static JsonObject Merge(JsonObject live, JsonObject config, SchemaNode schema) => Objects(live, config, new Shape(schema));

    private static JsonNode? Value(JsonNode? live, JsonNode? config, Shape shape) => (live, config) switch
    {
        (JsonObject { Count: > 0 }, null) when shape.IsMapping => live.DeepClone(), // its members may have other owners
        (JsonArray { Count: > 0 }, null) when shape.MergesElements => live.DeepClone(),
        (JsonObject a, JsonObject b) when shape.IsMapping => Objects(a, b, shape),
        (JsonArray a, JsonArray b) when shape.MergesElements => Lists(a, b, shape),
        _ => config?.DeepClone(),
    };

    private static JsonObject Objects(JsonObject live, JsonObject config, Shape shape)
    {
        var result = new JsonObject();
        foreach (var (name, value) in live)
        {
            if (!config.ContainsKey(name)) result[name] = value?.DeepClone();
            else result[name] = Value(value, config[name], shape.Member(name));
        }

        foreach (var (name, value) in config)
        {
            if (!live.ContainsKey(name)) result[name] = value?.DeepClone();
        }

        return result;
    }

    // Both orders are kept where they agree. An element that the configuration has later than the live list is moved back to there.
    // Kubernetes does the same, and another order of containers would be another template.
    private static JsonArray Lists(JsonArray live, JsonArray config, Shape shape)
    {
        var wanted = new Dictionary<string, int>(StringComparer.Ordinal);
        for (var i = 0; i < config.Count; i++) wanted[shape.StepTo(config[i]) ?? $"i:{i}"] = i;
        var known = new Dictionary<string, JsonNode?>(StringComparer.Ordinal);
        foreach (var element in live)
        {
            if (shape.StepTo(element) is { } step) known[step] = element;
        }

        var shared = new Queue<int>(wanted.Where(w => known.ContainsKey(w.Key)).Select(w => w.Value).Order());
        var result = new JsonArray();
        var next = 0;
        foreach (var element in live)
        {
            if (shape.StepTo(element) is not { } step || !wanted.TryGetValue(step, out var at)) result.Add(element?.DeepClone());
            else if (shared.TryPeek(out var first) && first == at) TakeUpTo(shared.Dequeue());
        }

        TakeUpTo(config.Count - 1);
        return result;

        void TakeUpTo(int last)
        {
            for (; next <= last; next++)
            {
                var before = shape.StepTo(config[next]) is { } step ? known.GetValueOrDefault(step) : null;
                result.Add(Value(before, config[next], shape.Element));
            }
        }
    }
}
