using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using MiniKube.Machinery.Api.Schema;
using MiniKube.Machinery.Formats;

namespace MiniKube.Machinery.Api.Apply;

/// <summary>One step of a path, in the form of the wire.</summary>
internal static class PathSteps
{
    /// <summary>A step is printed again for each path below it.</summary>
    private const int LongestPrinted = 400;

    /// <summary>The names and values of the defaults in one key. They are repeated for each element, however small it is.</summary>
    public const int LongestDefaults = 256;

    public static string Field(string name) => "f:" + name;

    public static string Value(JsonNode? value) => "v:" + GoText.Json(value);

    public static bool IsField(string step) => step.StartsWith("f:", StringComparison.Ordinal);

    /// <summary>
    /// The step to an element of a map list; members that are absent take their default. Null if the element lacks a key, or if the
    /// defaults are too long.
    /// </summary>
    public static string? Key(JsonNode? element, SchemaNode list)
    {
        if (element is not JsonObject obj) return null;
        var members = new List<KeyValuePair<string, JsonNode?>>(list.ListKeys.Count);
        long defaults = 0;
        foreach (var key in list.ListKeys)
        {
            var value = obj[key];
            if (value is null && list.Element?.Find(key) is { Default: not null } field)
                (value, defaults) = (field.Default, defaults + field.DefaultBytes);
            // The name of a reference, as in imagePullSecrets, may be empty, and is then left out.
            if (value is null && list.Element?.Find(key) is { Required: false, Node: { IsStructural: false, Type: SchemaType.String } }
                && list.ListKeys.Count == 1)
            {
                value = "";
            }

            if (defaults > LongestDefaults) return null;
            if (value is not null) members.Add(new(key, value));
        }

        return members.Count == 0 ? null : Key(members);
    }

    /// <summary>Keys written with blanks or in another order become the form <see cref="Key"/> gives.</summary>
    public static string Normalize(string step)
    {
        if (step[0] is not ('k' or 'v')) return step;
        try
        {
            var value = Parse(step);
            if (step[0] == 'v') return Value(value);
            return value is JsonObject key ? Key([.. key]) : throw new FormatException($"\"{step}\" is not a key");
        }
        catch (JsonException e)
        {
            throw new FormatException($"\"{step}\" does not contain JSON", e);
        }
    }

    /// <summary><c>.name</c>, <c>[name="a"]</c>, <c>[="x"]</c>.</summary>
    public static string Print(string step)
    {
        if (step.Length > LongestPrinted) return $"[{step[2..LongestPrinted]}...]";
        if (IsField(step)) return "." + step[2..];
        if (step[0] == 'v') return $"[={Text(Parse(step))}]";
        if (step[0] == 'i') return $"[{step[2..]}]";
        return Parse(step) is JsonObject key
            ? $"[{string.Join(',', key.Select(p => $"{p.Key}={Text(p.Value)}"))}]"
            : $"[{step[2..]}]";
    }

    private static string Key(List<KeyValuePair<string, JsonNode?>> members) => "k:" + GoText.Json(members);

    private static JsonNode? Parse(string step) => JsonTree.Parse(Encoding.UTF8.GetBytes(step, 2, step.Length - 2));

    private static string Text(JsonNode? value) => JsonScalars.Text(value) is { } text ? GoText.Quote(text) : GoText.Plain(value);
}
