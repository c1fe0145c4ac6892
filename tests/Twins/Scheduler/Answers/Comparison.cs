using System.Globalization;
using System.Text.RegularExpressions;
using MiniKube.Twins.Tests.Common;

namespace MiniKube.Twins.Tests.Scheduler.Answers;

/// <summary>The two answers to one question.</summary>
/// <param name="HasTerminatingPeer">Whether a pod of lower priority is being deleted, and matches a hard spread constraint of the pod.
/// </param>
internal sealed partial record Comparison(int Seed, string Pod, Answer Original, Answer Ours, bool HasTerminatingPeer)
{
    private const string NoDevices = "cannot allocate all claims";

    /// <summary>The nodes on which a port of the pod is taken, but a second pod with that port has come and gone.</summary>
    public IReadOnlyList<string> NodesWithForgottenPorts { get; init; } = [];

    /// <summary>The first thing that differs, or the name of a known difference. Null if the answers are equal.</summary>
    public string? Cause => field ??= FindCause();

    public bool IsAccepted => Cause is null || KnownDifference.IsListed("scheduler", Cause);

    public override string ToString() => $"seed {Seed}, pod {Pod}: {Cause}\n  original: {Original}\n  ours:     {Ours}";

    [GeneratedRegex(@"^(?:(\d+) )?(.*)$")]
    private static partial Regex Counted();

    [GeneratedRegex(@", |: |\. |\.$")]
    private static partial Regex Separator();

    /// <summary>The reasons with their counts, before and after the word "preemption". Explanations about devices are left out.</summary>
    private static List<(int Part, string Reason, int Count)> WithoutExplanations(string message) =>
    [
        .. from part in Explanation().Replace(message, NoDevices).Split("preemption: ").Index()
           from match in Separator().Split(part.Item).Select(reason => Counted().Match(reason))
           group match.Groups[1].Success ? int.Parse(match.Groups[1].Value, CultureInfo.InvariantCulture) : 1
               by (part.Index, Reason: match.Groups[2].Value) into counts
           orderby counts.Key.Index, counts.Key.Reason
           select (counts.Key.Index, counts.Key.Reason, counts.Sum()),
    ];

    private static List<(int Part, string Reason, int Count)> OfFilters(string message) =>
        WithoutExplanations(Explanation().Replace(message, NoDevices).Split(". ")[0].TrimEnd('.'));

    [GeneratedRegex(NoDevices + @" \(.*?\)(?=, \d|\. |\.$)")]
    private static partial Regex Explanation();

    private string? FindCause()
    {
        if (Original.IsHeld && Ours.Message.Contains("resourceclaim \"absent\" not found", StringComparison.Ordinal))
            return "device-explanations";
        if (Original.IsHeld != Ours.IsHeld) return "whether the pod is tried";
        var feasibleInOne = Original.Scores.Keys.ToHashSet();
        feasibleInOne.SymmetricExceptWith(Ours.Scores.Keys);
        if (feasibleInOne.Count > 0) return feasibleInOne.IsSubsetOf(NodesWithForgottenPorts) ? "shared-host-ports" : "feasible nodes";
        if (Original.Scores.Any(score => Ours.Scores[score.Key] != score.Value)) return "scores";
        if (Ours.Node is not null && Original.Scores[Ours.Node] != Original.Scores[Original.Node!]) return "choice";
        if (!Original.Devices().SequenceEqual(Ours.Devices())) return "devices";

        var (original, ours) = (WithoutExplanations(Original.Message), WithoutExplanations(Ours.Message));
        if (FindCauseInPreemption(original.SequenceEqual(ours)) is { } cause)
        {
            var sameFilters = OfFilters(Original.Message).SequenceEqual(OfFilters(Ours.Message));
            return HasTerminatingPeer && sameFilters ? "terminating-victims" : cause;
        }

        if (Original.Message == Ours.Message) return null;
        return Explanation().IsMatch(Ours.Message) ? "device-explanations" : "message";
    }

    private string? FindCauseInPreemption(bool hasSameReasons)
    {
        if (Original.Nominated != Ours.Nominated) return "nominated node";
        if (!Original.Victims.SequenceEqual(Ours.Victims)) return "victims";
        if (!Original.Displaced.SequenceEqual(Ours.Displaced)) return "displaced nominations";
        return hasSameReasons ? null : "message";
    }
}
