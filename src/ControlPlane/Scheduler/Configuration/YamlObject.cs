using System.Globalization;
using System.Text.Json;
using System.Text.Json.Nodes;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Meta.Validation;
using MiniKube.Machinery.Api.Records;
using MiniKube.Machinery.Formats;
using MiniKube.Machinery.Hosting.Options;

namespace MiniKube.ControlPlane.Scheduler.Configuration;

/// <summary>A YAML mapping that refuses unknown keys.</summary>
public sealed class YamlObject(JsonObject node, string path)
{
    private readonly HashSet<string> _read = new(StringComparer.Ordinal);

    public string Path => path;

    public string? Text(string key) => Node(key) switch
    {
        null => null,
        JsonValue scalar => scalar.ToString(),
        _ => throw new ConfigurationException($"{At(key)} must be a value"),
    };

    public int? Number(string key)
    {
        if (Text(key) is not { } text) return null;
        return int.TryParse(text, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var number)
            ? number
            : throw new ConfigurationException($"{At(key)}: \"{text}\" is not a number");
    }

    /// <summary>The member <c>weight</c>, where none and 0 mean 1.</summary>
    public int Weight() => Number("weight") is { } weight and not 0 ? weight : 1;

    public double? Fraction(string key)
    {
        if (Text(key) is not { } text) return null;
        return double.TryParse(text, NumberStyles.Float, CultureInfo.InvariantCulture, out var number) && double.IsFinite(number)
            ? number
            : throw new ConfigurationException($"{At(key)}: \"{text}\" is not a number");
    }

    public bool? Truth(string key)
    {
        if (Text(key) is not { } text) return null;
        return bool.TryParse(text, out var truth)
            ? truth
            : throw new ConfigurationException($"{At(key)}: \"{text}\" is not true or false");
    }

    public TimeSpan? Duration(string key)
    {
        if (Text(key) is not { } text) return null;
        return GoDuration.TryParse(text, out var duration)
            ? duration
            : throw new ConfigurationException($"{At(key)}: time: invalid duration \"{text}\"");
    }

    public YamlObject? Object(string key) => Node(key) switch
    {
        null => null,
        JsonObject map => new YamlObject(map, At(key)),
        _ => throw new ConfigurationException($"{At(key)} must be an object"),
    };

    /// <summary>An object of the API, such as a node affinity.</summary>
    public T? Typed<T>(string key)
        where T : ApiRecord
    {
        if (Node(key) is not { } value) return null;
        try
        {
            return ApiJson.FromDocument<T>(value);
        }
        catch (Exception e) when (e is JsonException or FormatException)
        {
            throw new ConfigurationException($"{At(key)}: {e.Message}");
        }
    }

    public IReadOnlySet<string> Texts(string key) => Node(key) switch
    {
        null => new HashSet<string>(),
        JsonArray list when list.All(i => i is JsonValue) => list.Select(i => i!.ToString()).ToHashSet(StringComparer.Ordinal),
        _ => throw new ConfigurationException($"{At(key)} must be a list of values"),
    };

    /// <exception cref="ConfigurationException">A value is not a qualified name.</exception>
    public IReadOnlySet<string> LabelNames(string key)
    {
        var names = Texts(key);
        foreach (var name in names)
        {
            if (NameRules.QualifiedName(name) is { } problem) throw new ConfigurationException($"{At(key)}: \"{name}\": {problem}");
        }

        return names;
    }

    public IEnumerable<YamlObject> List(string key) => Node(key) switch
    {
        null => [],
        JsonArray list =>
            list.Select((item, i) => item is JsonObject map
                ? new YamlObject(map, $"{At(key)}[{i}]")
                : throw new ConfigurationException($"{At(key)}[{i}] must be an object")),
        _ => throw new ConfigurationException($"{At(key)} must be a list"),
    };

    /// <summary>Accepts keys whose values are not used.</summary>
    public void Accept(params ReadOnlySpan<string> keys)
    {
        foreach (var key in keys) _read.Add(key);
    }

    /// <exception cref="ConfigurationException">The key has another value, which is not supported.</exception>
    public void Expect(string key, string supported)
    {
        if (Text(key) is { } text && text != supported)
            throw new ConfigurationException($"{At(key)}: \"{text}\" is not supported, only \"{supported}\"");
    }

    /// <exception cref="ConfigurationException">The mapping has a key that was not read.</exception>
    public void RefuseOthers()
    {
        foreach (var key in Keys)
        {
            if (!_read.Contains(key))
                throw new ConfigurationException($"unknown field \"{At(key)}\"");
        }
    }

    public IEnumerable<string> Keys => node.Select(member => member.Key);

    private string At(string key) => path.Length == 0 ? key : $"{path}.{key}";

    private JsonNode? Node(string key)
    {
        _read.Add(key);
        return node[key] is JsonValue value && value.ToString() == "" ? null : node[key];
    }
}
