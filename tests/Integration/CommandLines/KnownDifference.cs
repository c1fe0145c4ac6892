using System.Text.Json;
using System.Text.RegularExpressions;
using MiniKube.Machinery.Formats.Yaml;

namespace MiniKube.Integration.Tests.CommandLines;

/// <summary>An entry of <c>known.yaml</c>, which explains the members.</summary>
internal sealed record KnownDifference(string Reason, string[] Kinds, int Before = int.MaxValue, string Line = "", string Kubectl = "",
    string Mk = "", string? Remove = null)
{
    /// <param name="minor">The minor version of kubectl.</param>
    public static List<KnownDifference> Read(int minor) =>
    [
        .. JsonSerializer.Deserialize<KnownDifference[]>(YamlDocuments.ToJson(File.ReadAllBytes($"{Fixtures.Folder}/known.yaml")),
            JsonSerializerOptions.Web)!.Where(known => minor < known.Before),
    ];

    /// <summary>Whether the two outcomes are equal in this kind, apart from the known differences.</summary>
    public static bool Explain(IEnumerable<KnownDifference> all, string kind, Line line, Outcome kubectl, Outcome mk)
    {
        List<KnownDifference> known = [.. all.Where(k => k.Kinds.Contains(kind) && Regex.IsMatch(line.Text, k.Line)
            && Regex.IsMatch(kubectl.ToString(), k.Kubectl) && Regex.IsMatch(mk.ToString(), k.Mk))];
        string Rest(Outcome outcome) =>
            known.Aggregate(outcome[kind], (text, k) => k.Remove is null ? "" : Regex.Replace(text, k.Remove, ""));
        return Rest(kubectl) == Rest(mk);
    }
}
