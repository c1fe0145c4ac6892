using System.Globalization;
using System.Text.RegularExpressions;
using MiniKube.Benchmarks.Scale.Results;

namespace MiniKube.Benchmarks.Scale.Measuring;

/// <summary>Reads the durations of calls from the metrics of an API server. They include the wait for priority and fairness.</summary>
internal sealed partial class ServerCalls
{
    private const string Metric = "apiserver_request_duration_seconds_bucket{";

    private readonly Dictionary<(string Labels, double Bound), long> _before = [];

    /// <summary>Counts the calls that have ended since the previous reading.</summary>
    public void Read(string metrics, Tally into)
    {
        var (series, from, below) = ("", 0.0, 0L);
        (Measure Measure, string Name)? kind = null;
        foreach (var line in metrics.AsSpan().EnumerateLines())
        {
            if (!line.StartsWith(Metric, StringComparison.Ordinal)) continue;
            var (le, end) = (line.LastIndexOf(",le=\"", StringComparison.Ordinal), line.LastIndexOf("\"} ", StringComparison.Ordinal));
            if (!line[..le].SequenceEqual(series))
            {
                (series, from, below) = (line[..le].ToString(), 0, 0);
                kind = KindOf(series);
            }

            if (kind is not var (measure, name)) continue;
            var to = line[(le + 5)..end] is "+Inf" ? double.PositiveInfinity : Number(line[(le + 5)..end]);
            var upToBound = (long)Number(line[(end + 3)..]);
            var added = upToBound - below - _before.GetValueOrDefault((series, to));
            if (added > 0)
            {
                _before[(series, to)] = upToBound - below;
                into.Add(measure, name, from, to, added);
            }

            (from, below) = (to, upToBound);
        }
    }

    /// <summary>Null for what the objectives do not cover: streams, paths without a resource, and deletions of collections.</summary>
    private static (Measure Measure, string Name)? KindOf(string series)
    {
        var labels = Label().Matches(series).ToDictionary(match => match.Groups[1].Value, match => match.Groups[2].Value);
        var (resource, scope) = (labels.GetValueOrDefault("resource", ""), labels.GetValueOrDefault("scope"));
        var verb = labels.GetValueOrDefault("verb") switch { "CREATE" => "POST", "UPDATE" => "PUT", var other => other };
        if (resource.Length == 0 || verb is "WATCH" or "CONNECT") return null;
        if (verb == "LIST") return (Measure.List, $"LIST {resource} of a {scope} (server)");
        var name = $"{resource}/{labels.GetValueOrDefault("subresource")}".TrimEnd('/');
        return scope == "resource" || verb == "POST" ? (Measure.Call, $"{verb} {name} (server)") : null;
    }

    private static double Number(ReadOnlySpan<char> text) => double.Parse(text, CultureInfo.InvariantCulture);

    [GeneratedRegex("(\\w+)=\"([^\"]*)\"")]
    private static partial Regex Label();
}
