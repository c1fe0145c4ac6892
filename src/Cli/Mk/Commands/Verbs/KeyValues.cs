using System.Text.Json.Nodes;

namespace MiniKube.Cli.Mk.Commands.Verbs;

/// <summary>Reads <c>KEY=VALUE</c> from the command line. Errors are in kubectl's words, and the last value of a key wins.</summary>
internal static class KeyValues
{
    /// <summary>Reads <c>app=web,tier=front</c>.</summary>
    public static Dictionary<string, string> Labels(string text)
    {
        Dictionary<string, string> labels = [];
        foreach (var pair in text.Split(','))
        {
            if (pair.Split('=') is not [var key, var value]) throw new CommandException($"unexpected label spec: {pair}");
            labels[key.Length > 0 ? key : throw new CommandException("unexpected empty label key")] = value;
        }

        return labels;
    }

    /// <summary>Reads one pair from each word. Its value may contain commas and equals signs.</summary>
    public static Dictionary<string, string> Pairs(IEnumerable<string> words, string noun)
    {
        Dictionary<string, string> pairs = [];
        foreach (var word in words)
        {
            if (word.Split('=', 2) is not [[_, ..] key, var value]) throw new CommandException($"invalid {noun} format: {word}");
            pairs[key] = value;
        }

        return pairs;
    }

    public static JsonObject ToJson(this IReadOnlyDictionary<string, string> pairs) =>
        new(pairs.Select(p => KeyValuePair.Create(p.Key, (JsonNode?)p.Value)));
}
