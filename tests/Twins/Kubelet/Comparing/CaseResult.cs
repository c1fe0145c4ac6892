using System.Text.Encodings.Web;
using System.Text.Json;
using MiniKube.Twins.Tests.Common;
using MiniKube.Twins.Tests.Kubelet.Cases;

namespace MiniKube.Twins.Tests.Kubelet.Comparing;

/// <summary>What both nodes showed in one attempt at a case.</summary>
/// <param name="Digest">The <see cref="KubeletCase.Digest"/> of the case as it was run.</param>
internal sealed record CaseResult(string Name, string Digest, int Attempt, Observation Ours, Observation Original)
{
    private static readonly JsonSerializerOptions Readable = new(JsonSerializerOptions.Web)
    {
        WriteIndented = true,
        Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
    };

    public static IEnumerable<CaseResult> Load(string folder) => Directory.GetFiles(folder, "*.json").Order().Select(Read);

    public void Save(string folder) =>
        File.WriteAllBytes(Path.Combine(folder, $"{Name}.{Attempt}.json"), JsonSerializer.SerializeToUtf8Bytes(this, Readable));

    public Verdict Judge()
    {
        Difference[] differences =
        [
            .. Difference.InFields(Name, Ours, Original),
            .. Difference.InJournals(Name, Ours, Original),
            .. Difference.InWaits(Name, Ours, Original),
        ];
        var byEntry = differences.ToLookup(d => AcceptedDifference.OfKubelet.FirstOrDefault(rule => rule.Accepts(d))?.Name);
        return new(this, [.. byEntry[null]], [.. byEntry.Select(entry => entry.Key).OfType<string>()]);
    }

    private static CaseResult Read(string file)
    {
        try
        {
            return JsonSerializer.Deserialize<CaseResult>(File.ReadAllBytes(file), TwinFiles.Strict) ?? throw new JsonException();
        }
        catch (JsonException)
        {
            throw new InputException($"{file} is damaged, or was not written by --out");
        }
    }
}

/// <param name="Listed">The names of the entries in the list of differences that the case has shown.</param>
internal sealed record Verdict(CaseResult Result, IReadOnlyList<Difference> Unlisted, IReadOnlyList<string> Listed)
{
    public bool IsAccepted => Unlisted.Count == 0;

    public bool IsEqual => IsAccepted && Listed.Count == 0;

    public bool HasEqualOutcome => Result.Ours.Outcomes.SequenceEqual(Result.Original.Outcomes);

    public override string ToString()
    {
        if (IsEqual) return $"equal   {Result.Name}";
        if (IsAccepted) return $"listed  {Result.Name}: {string.Join(", ", Listed)}";
        return $"""
            DIFFERS {Result.Name}
                {string.Join("\n    ", Unlisted)}
                states of ours:         {string.Join(" | ", Result.Ours.Trail)}
                states of the original: {string.Join(" | ", Result.Original.Trail)}
            """;
    }
}
