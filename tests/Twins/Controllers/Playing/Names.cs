using System.Globalization;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using MiniKube.Twins.Tests.Controllers.Stories;

namespace MiniKube.Twins.Tests.Controllers.Playing;

/// <summary>Replaces what differs between two runs of a story: its namespace, random names, hashes, UIDs, addresses and dates.</summary>
internal sealed partial class Names(string ns, DateTimeOffset start)
{
    private readonly Dictionary<string, string> _hashes = new(StringComparer.Ordinal);
    private readonly Dictionary<string, string> _known = new(StringComparer.Ordinal);
    private string[] _nodes = [];

    /// <summary>Changes whenever a text may get another replacement than before.</summary>
    public int Version { get; private set; }

    [GeneratedRegex(@"(?<=\ba-(<\w+>-|\d+-|minute-?\d+-)?)[bcdfghjklmnpqrstvwxz2456789]{5}\b")]
    private static partial Regex RandomSuffix { get; }

    [GeneratedRegex(@"(?<=\ba-)\d{8}\b")]
    private static partial Regex ScheduledMinute { get; }

    [GeneratedRegex(@"\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(Z|\+00:00)|\w{3}, \d\d \w{3} \d{4} \d\d:\d\d:\d\d \+0000")]
    private static partial Regex Date { get; }

    [GeneratedRegex(@"[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}|\b10\.\d+\.\d+\.\d+\b")]
    private static partial Regex UidOrAddress { get; }

    [GeneratedRegex(@"\bns-node\d+")]
    private static partial Regex OwnNode { get; }

    /// <summary>A template's hash is replaced by its image, which is the only part of it that a story changes.</summary>
    public void LearnHashes(IStoryCluster cluster)
    {
        foreach (var set in cluster.Objects("replicasets", ns)) Learn(set, set["spec"]);
        foreach (var revision in cluster.Objects("controllerrevisions", ns)) Learn(revision, revision["data"]?["spec"]);

        void Learn(JsonObject o, JsonNode? spec)
        {
            var name = (string)o["metadata"]!["name"]!;
            if (name.Length > 2 && _hashes.TryAdd(name[2..], $"<{spec?["template"]?["spec"]?["containers"]?[0]?["image"]}>")) Forget();
        }
    }

    /// <summary>Nodes are called by their position in this order.</summary>
    public void NumberNodes(IEnumerable<string> ordered)
    {
        string[] nodes = [.. ordered.Select(name => name.Replace(ns, "ns"))];
        if (nodes.SequenceEqual(_nodes)) return;
        _nodes = nodes;
        Forget();
    }

    /// <summary>For events, which outlast the order of the nodes.</summary>
    public string NormalizeWithoutNodes(string text) => OwnNode.Replace(Replace(text), "node");

    public string Normalize(string text)
    {
        if (_known.TryGetValue(text, out var known)) return known;
        return _known[text] = OwnNode.Replace(Replace(text),
            node => Array.IndexOf(_nodes, node.Value) is >= 0 and var position ? $"node{position}" : "deleted-node");
    }

    private void Forget()
    {
        _known.Clear();
        Version++;
    }

    private string Replace(string text)
    {
        text = UidOrAddress.Replace(text, "*").Replace(ns, "ns");
        foreach (var (hash, image) in _hashes) text = text.Replace(hash, image);
        text = ScheduledMinute.Replace(text,
            minute => $"minute{long.Parse(minute.Value, CultureInfo.InvariantCulture) - (start.ToUnixTimeSeconds() / 60)}");
        text = Date.Replace(text, date => TickOf(DateTimeOffset.Parse(date.Value, CultureInfo.InvariantCulture)));
        return RandomSuffix.Replace(text, "*");
    }

    private string TickOf(DateTimeOffset time) =>
        $"tick {Math.Floor((time.ToUnixTimeSeconds() - start.ToUnixTimeSeconds()) / Story.Tick.TotalSeconds)}";
}
