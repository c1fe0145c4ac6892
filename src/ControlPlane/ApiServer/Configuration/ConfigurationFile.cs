using System.Diagnostics.CodeAnalysis;
using System.Security.Cryptography;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization.Metadata;
using MiniKube.Machinery.Api.KubeConfigs;
using MiniKube.Machinery.Formats;
using MiniKube.Machinery.Formats.Yaml;
using MiniKube.Machinery.Hosting.Options;

namespace MiniKube.ControlPlane.ApiServer.Configuration;

/// <summary>The first fields of every configuration file.</summary>
public abstract record ConfigurationDocument
{
    public string ApiVersion { get => field ?? ""; init; }

    public string Kind { get => field ?? ""; init; }

    /// <exception cref="ConfigurationException">The file is of another kind or version.</exception>
    public void Expect(string kind, params string[] versions)
    {
        if (Kind != kind || !versions.Contains(ApiVersion))
            throw new ConfigurationException($"expected {kind} of {versions[0]}, got \"{Kind}\" of \"{ApiVersion}\"");
    }
}

/// <summary>Reads the YAML or JSON files that flags name. Unknown and repeated fields are refused.</summary>
public static class ConfigurationFile
{
    /// <param name="build">Validates the contents and creates what they describe.</param>
    /// <exception cref="ConfigurationException">The file cannot be read, or has a mistake.</exception>
    public static TResult Load<T, TResult>(string flag, string path, JsonTypeInfo<T> type, Func<T, TResult> build) =>
        Within($"--{flag} {path}", () => build(Parse(File.ReadAllBytes(path), type)));

    /// <summary>Reads a part of a configuration, and prefixes any error message with the name of that part.</summary>
    /// <exception cref="ConfigurationException">It cannot be read, or has a mistake.</exception>
    public static T Within<T>(string part, Func<T> read)
    {
        try
        {
            return read();
        }
        catch (Exception e)
            when (e is IOException or UnauthorizedAccessException or DecodeException or CryptographicException or ArgumentException
                or KubeConfigException)
        {
            throw new ConfigurationException($"{part}: {e.Message}");
        }
    }

    /// <exception cref="ConfigurationException">The condition is false.</exception>
    public static void Require([DoesNotReturnIf(false)] bool condition, string field, string message)
    {
        if (!condition) throw new ConfigurationException($"{field}: {message}");
    }

    public static void RequireOneOf(string value, string field, params string[] supported) => Require(supported.Contains(value), field,
        $"Unsupported value: \"{value}\": supported values: {string.Join(", ", supported.Select(s => $"\"{s}\""))}");

    public static void RequireUnique(IEnumerable<string> values, string field)
    {
        var seen = new HashSet<string>(StringComparer.Ordinal);
        foreach (string value in values) Require(seen.Add(value), field, $"Duplicate value: \"{value}\"");
    }

    /// <summary>A positive duration such as <c>3s</c>.</summary>
    public static TimeSpan Duration(string text, string field)
    {
        Require(GoDuration.TryParse(text, out TimeSpan value) && value > TimeSpan.Zero && value <= TimeSpan.FromDays(1), field,
            $"Invalid value: \"{text}\": must be a duration greater than 0s and at most 24h");
        return value;
    }

    /// <summary>Parses a nested configuration. Call it inside <see cref="Load"/> or <see cref="Within"/>.</summary>
    public static T Parse<T>(byte[] text, JsonTypeInfo<T> type)
    {
        try
        {
            var repeated = new List<string>();
            JsonNode? document = JsonTree.Parse(YamlDocuments.ToJson(text), repeated);
            if (repeated.Count > 0) throw new ConfigurationException($"duplicate field \"{repeated[0]}\"");
            if (document is not JsonObject) throw new ConfigurationException("the file is empty or is not an object");
            RemoveNulls(document);
            return document.Deserialize(type)!;
        }
        catch (JsonException e)
        {
            string field = e.Path?.TrimStart('$', '.') ?? "";
            throw new ConfigurationException(e.Message.Contains("could not be mapped", StringComparison.Ordinal)
                ? $"unknown or unsupported field \"{field}\""
                : $"{field}: the value has the wrong type");
        }
    }

    /// <summary>A field without a value is the same as no field.</summary>
    private static void RemoveNulls(JsonNode node)
    {
        if (node is JsonArray items)
        {
            foreach (JsonNode? item in items)
                RemoveNulls(item ?? throw new ConfigurationException($"{items.GetPath().TrimStart('$', '.')}: an item is empty"));
        }
        else if (node is JsonObject members)
        {
            foreach (var (name, value) in members.ToList())
            {
                if (value is null) members.Remove(name);
                else RemoveNulls(value);
            }
        }
    }
}
