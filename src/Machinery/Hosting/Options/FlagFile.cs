using System.Text.Json.Nodes;
using MiniKube.Machinery.Formats;
using MiniKube.Machinery.Formats.Yaml;

namespace MiniKube.Machinery.Hosting.Options;

/// <summary>A configuration file: YAML whose keys are flag names, whose values are scalars or lists of scalars.</summary>
internal static class FlagFile
{
    /// <exception cref="FlagException">The file cannot be read, is not such YAML, or names an unknown flag.</exception>
    public static IReadOnlyDictionary<string, IReadOnlyList<string>> Read(string path, IReadOnlySet<string> known)
    {
        var settings = new Dictionary<string, IReadOnlyList<string>>();
        foreach (var (name, value) in Root(path))
        {
            if (!known.Contains(name)) throw new FlagException($"unknown setting \"{name}\" in {path}");
            settings[name] = value switch
            {
                null => [""],
                JsonValue scalar => [scalar.ToString()],
                JsonArray list => [.. list.Select(item => (item as JsonValue)?.ToString() ?? throw Shape(path, name))],
                _ => throw Shape(path, name),
            };
        }

        return settings;
    }

    private static JsonObject Root(string path)
    {
        try
        {
            var document = YamlDocuments.ParseStrictly(File.ReadAllText(path)) ?? new JsonObject();
            return document as JsonObject ?? throw new FlagException($"{path} is not a YAML mapping of flag names to values");
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or DecodeException)
        {
            throw new FlagException($"failed to load config file {path}: {e.Message}");
        }
    }

    private static FlagException Shape(string path, string name) =>
        new($"setting \"{name}\" in {path} must be a value or a list of values");
}
