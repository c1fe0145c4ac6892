using System.Text.Json;
using System.Text.RegularExpressions;
using MiniKube.Machinery.Formats.Yaml;
using MiniKube.Twins.Tests.Common;

namespace MiniKube.Twins.Tests.Kubelet.Comparing;

/// <summary>A rule in <c>accepted.yaml</c>: how an entry of the list of differences shows in the twin. All members but the name are
/// regular expressions. The case, the field and the two values must match as a whole.</summary>
/// <param name="Except">If given, the two values must be equal except for what this matches.</param>
internal sealed record AcceptedDifference(string Name, string Field, string Case = ".*", string Ours = ".*", string Original = ".*",
    string? Except = null)
{
    public static IReadOnlyList<AcceptedDifference> OfKubelet { get; } = Read("Comparing");

    public static IReadOnlyList<AcceptedDifference> OfSimulator { get; } = Read("Simulated");

    public bool Accepts(Difference difference)
    {
        var isInPlace = Matches(Case, difference.Case) && Matches(Field, difference.Field);
        var hasValues = Matches(Ours, difference.Ours) && Matches(Original, difference.Original);
        var isRestEqual = Except is null || Regex.Replace(difference.Ours, Except, "") == Regex.Replace(difference.Original, Except, "");
        return isInPlace && hasValues && isRestEqual && KnownDifference.IsListed("kubelet", Name);
    }

    private static bool Matches(string pattern, string text) => Regex.IsMatch(text, $@"\A(?:{pattern})\z", RegexOptions.Singleline);

    private static AcceptedDifference[] Read(string folder)
    {
        var json = YamlDocuments.ToJson(File.ReadAllBytes(Path.Combine(TwinFiles.Folder, "Kubelet", folder, "accepted.yaml")));
        return JsonSerializer.Deserialize<AcceptedDifference[]>(json, JsonSerializerOptions.Web)!;
    }
}
