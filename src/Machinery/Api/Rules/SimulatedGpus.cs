using System.Globalization;
using MiniKube.Machinery.Api.Meta.Validation;
using MiniKube.Machinery.Api.Quantities;

namespace MiniKube.Machinery.Api.Rules;

/// <summary>The GPUs of each simulated node, written as <c>8</c> or <c>count=8,model=A100,memory=80Gi,linked=4</c>.</summary>
/// <param name="Linked">How many GPUs form one group of links. The last group may be smaller.</param>
/// <param name="Resource">The extended resource that counts them. If null, they are published in ResourceSlices.</param>
public sealed record SimulatedGpus(int Count, string Model, Quantity Memory, int Linked, string? Resource)
{
    public const string Flag = "--gpus";

    /// <summary>What one ResourceSlice can hold if a device has a taint.</summary>
    private const int MaxCount = 64;

    private static readonly string[] Keys = ["count", "model", "memory", "linked", "resource"];

    /// <summary>The error in the text, or null.</summary>
    public static string? Validate(string? text)
    {
        try
        {
            _ = Parse(text);
            return null;
        }
        catch (FormatException e)
        {
            return $"{Flag}: {e.Message}";
        }
    }

    /// <returns>Null for null, <c>none</c> and <c>0</c>.</returns>
    /// <exception cref="FormatException">The text is not valid.</exception>
    public static SimulatedGpus? Parse(string? text)
    {
        if (text is null or "none" or "0") return null;
        var values = Split(text);
        var count = Number("count", values.GetValueOrDefault("count", "1"), MaxCount);
        var (model, memory) = (values.GetValueOrDefault("model", "A100"), values.GetValueOrDefault("memory", "80Gi"));
        var resource = values.GetValueOrDefault("resource");
        if (model.Length == 0 || NameRules.LabelValue(model) is not null)
            throw new FormatException($"model must be a label value, such as A100 or RTX-4090, not \"{model}\"");
        if (!Quantity.TryParse(memory, out var bytes) || bytes.Sign <= 0)
            throw new FormatException($"memory must be a quantity above 0, such as 80Gi, not \"{memory}\"");
        if (resource is not null && (NameRules.QualifiedName(resource) is not null || !PodResources.IsExtended(resource)))
            throw new FormatException($"resource must be an extended resource, such as nvidia.com/gpu, not \"{resource}\"");
        var linked = values.TryGetValue("linked", out var given) ? Number("linked", given, count) : count;
        return new(count, model, bytes.Canonical(), linked, resource);
    }

    private static Dictionary<string, string> Split(string text)
    {
        var values = new Dictionary<string, string>(StringComparer.Ordinal);
        foreach (var (index, part) in text.Split(',', StringSplitOptions.TrimEntries).Index())
        {
            var (key, value) = part.Split('=', 2) is [var left, var right] ? (left, right) : index == 0 ? ("count", part) : (part, "");
            if (!Keys.Contains(key)) throw new FormatException($"\"{key}\" is unknown; the settings are {string.Join(", ", Keys)}");
            if (!values.TryAdd(key, value)) throw new FormatException($"{key} is given twice");
        }

        return values;
    }

    private static int Number(string key, string text, int max) =>
        int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var number) && number >= 1 && number <= max
            ? number
            : throw new FormatException($"{key} must be a number from 1 to {max}, not \"{text}\"");
}
