using System.Text.Json.Nodes;
using MiniKube.Machinery.Api.Cel.Values;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Formats;

namespace MiniKube.Machinery.Api.Cel.Documents;

/// <summary>Turns a value into JSON. A value can contain another one many times, so what is written has limits.</summary>
public sealed class DocumentWriter
{
    private int _values;
    private long _characters;

    /// <exception cref="FormatException">JSON has no such value, or the name of a created object does not say where it is.</exception>
    /// <exception cref="StatusException">413.</exception>
    public static JsonNode? Write(in CelValue value) => new DocumentWriter().Add(value);

    /// <summary>Writes one of several values, which share the limits.</summary>
    public JsonNode? Add(in CelValue value) => Write(value, null, 1);

    /// <param name="path">The type that an object has at this place; null outside of created objects.</param>
    private JsonNode? Write(in CelValue value, string? path, int depth)
    {
        if (++_values > JsonLimits.ObjectValues || depth > JsonLimits.ObjectDepth) throw TooLarge();
        return value.Kind switch
        {
            CelKind.Null => null,
            CelKind.Bool => value.AsBool,
            CelKind.Int => value.AsInt,
            CelKind.Uint => value.AsUint,
            CelKind.Double when double.IsFinite(value.AsDouble) => value.AsDouble,
            CelKind.String or CelKind.Timestamp or CelKind.Duration => Text(value.ToString()),
            CelKind.Bytes => Text(Convert.ToBase64String(value.AsBytes.Span)),
            CelKind.List => List(value.AsList, path, depth),
            CelKind.Map when !value.AsMap.IsLazy => Map(value.AsMap, path, depth),
            _ => throw new FormatException($"{value} cannot be part of an object"),
        };
    }

    private JsonArray List(CelList list, string? path, int depth)
    {
        var result = new JsonArray();
        for (var i = 0; i < list.Count; i++) result.Add(Write(list[i], path, depth + 1));
        return result;
    }

    private JsonObject Map(CelMap map, string? path, int depth)
    {
        var created = map as CreatedObject;
        if (created is not null && path is not null && created.Type != path)
            throw new FormatException(
                $"type mismatch: unexpected type name \"{created.Type}\", expected \"{path}\", which matches field name path from root Object type");
        var result = new JsonObject();
        foreach (var key in map.Keys(budget: null))
        {
            if (key.Kind != CelKind.String) throw new FormatException($"map key \"{key}\" is not a string");
            if (!map.TryGet(key, out var value)) continue;
            if (value.IsError) throw new FormatException(value.Error);
            result[Text(key.AsString)] = Write(value, created is null ? path : $"{created.Type}.{key}", depth + 1);
        }

        return result;
    }

    private string Text(string text)
    {
        _characters += text.Length;
        return _characters <= ApiLimits.ObjectBytes ? text : throw TooLarge();
    }

    private static StatusException TooLarge() => ApiErrors.RequestEntityTooLarge("the object that the expression creates is too large");
}
