using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using MiniKube.Machinery.Formats;

namespace MiniKube.Integration.Tests.CommandLines;

/// <summary>What a program did with a line.</summary>
/// <param name="Writes">One line for each request, and for each changed entry of the kubeconfig.</param>
/// <param name="ExitCode">Null if it did not end.</param>
internal sealed partial record Outcome(string Writes, int? ExitCode, string Output, string Error)
{
    /// <summary>The kinds of differences, worst first.</summary>
    public static readonly string[] Kinds = ["write", "exit code", "output", "error text"];

    private static readonly (Regex Pattern, string Replacement)[] Everywhere =
    [
        (new(@"\b20(?!20)\d\d-\d\d-\d\d[T ]\d\d:\d\d:\d\d(Z|\.\d+ \+0000)"), "TIME"), // the times of the fixtures are in 2020
        (new(@"\b(debugger|debugger-n\d|app-x|kube-api-access)-[a-z0-9]{5}\b|(?<=\bgenerated-)[a-z0-9]{5}\b"), "RANDOM"),
    ];

    private static readonly (Regex Pattern, string Replacement)[] InText =
    [
        (new(@"(?m)^[IWE]\d{4} [\d:.]+ +\d+ [\w.]+:\d+\] "), ""),
        (new(@"\bmk\b"), "kubectl"),
        (new(@"\b[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}\b"), "UID"),
        (new(@"\beyJ[\w-]+\.[\w-]+\.[\w-]+"), "TOKEN"),
        (new(@"\b10\.96\.[1-9]\d*\.\d+\b|\b10\.96\.0\.(?!5\b|77\b)\d+|(?<=nodePort""?: ?)3(?!0080)\d{4}"), "ALLOCATED"),
        (new(@"(?<=HOME/tmp/)[\w-]+"), "RANDOM"),
    ];

    /// <summary>Whether the line would have changed the cluster or the kubeconfig, had the server accepted it.</summary>
    public bool HasWritten { get; init; }

    /// <summary>Whether mk passes the line to kubectl, or refuses it by name.</summary>
    public bool IsHandedOver => ExitCode > 0 && Writes.Length == 0 && Handover().IsMatch(Error);

    public string this[string kind] => kind switch
    {
        "write" => Writes,
        "exit code" => ExitCode is { } code ? $"{code}" : "did not end",
        "output" => Output,
        _ => Error,
    };

    /// <summary>Hides what differs between two runs of the same program.</summary>
    public Outcome Normalize(Line line)
    {
        bool isUnordered = Unordered().IsMatch(line.Text);
        string Hide(string text, IEnumerable<(Regex Pattern, string Replacement)> rules)
        {
            text = rules.Aggregate(text, (t, rule) => rule.Pattern.Replace(t, rule.Replacement));
            if (!isUnordered) return text;
            return string.Join('\n', text.Split('\n', StringSplitOptions.RemoveEmptyEntries).Order(StringComparer.Ordinal));
        }

        return this with
        {
            Writes = Hide(Writes, Everywhere),
            Output = Hide(line.Verb is "get" or "describe" ? Age().Replace(Output, "AGE ") : WithSortedJson(Output), [.. Everywhere, .. InText]),
            Error = Hide(Error, [.. Everywhere, .. InText]),
        };
    }

    public override string ToString() =>
        string.Concat(Kinds.Where(kind => this[kind].Length > 0).Select(kind => $"[{kind}] {this[kind].TrimEnd('\n')}\n"));

    /// <summary>Except in <c>get</c>, kubectl prints the members of many objects in the order of its Go types.</summary>
    private static string WithSortedJson(string text) => JsonDocument().Replace(text, json => SortedJson.Write(JsonNode.Parse(json.Value)));

    [GeneratedRegex(@"^\{\n(    .*\n)+\}$", RegexOptions.Multiline)]
    private static partial Regex JsonDocument();

    /// <summary>kubectl evicts in parallel, and lists labels and clusters in the order of a Go map.</summary>
    [GeneratedRegex(@"\b(drain|get-clusters)\b|^(?=.*\b(label|annotate) ).*--list")]
    private static partial Regex Unordered();

    [GeneratedRegex(@"\bmk (does not|cannot) |only kubectl has ")]
    private static partial Regex Handover();

    [GeneratedRegex(@"(?<=  )(AGE|\d+[smh](\d+[sm])?)( +|$)", RegexOptions.Multiline)]
    private static partial Regex Age();
}
