using MiniKube.Twins.Tests.Common;
using MiniKube.Twins.Tests.Controllers.Playing;

namespace MiniKube.Twins.Tests.Controllers;

/// <summary>The original's answers to a story. They can differ between runs, because its controllers race with each other.</summary>
internal sealed record RecordedStory(int Seed, string Digest, List<List<Answer>> Runs);

/// <param name="IsOurs">Whether only our controllers have the fact. Otherwise only the original has it.</param>
internal sealed record Difference(int Seed, int Step, string Fact, bool IsOurs)
{
    /// <summary>The kind of the fact, such as <c>jobs: status.failed</c>.</summary>
    public string Cause => Fact.Split(": ", 2) switch
    {
        [var subject, _] when subject.StartsWith("state ", StringComparison.Ordinal) => subject,
        [var subject, var rest] => $"{subject.Split(' ')[0]}: {rest.Split(" = ")[0]}",
        _ => Fact,
    };

    /// <summary>The entry in the list of differences that explains this one.</summary>
    public string? ListedAs { get; init; }

    public bool IsListed => ListedAs is not null && KnownDifference.IsListed("controllers", ListedAs);

    public override string ToString() => $"{(IsOurs ? "ours    " : "original")}  {Fact}{(IsListed ? $" (listed as {ListedAs})" : "")}";
}

/// <summary>
/// Compares our answers with those runs of the original whose pods and nodes have been in the same states as ours so far. We must have each
/// fact that all of them have, and none that they all lack.
/// </summary>
/// <param name="Steps">How many steps were compared. The comparison ends where the states differ from those of every run.</param>
/// <param name="Differences">Each fact is reported only in the first step in which it differs.</param>
internal sealed record Comparison(int Steps, IReadOnlyList<Difference> Differences)
{
    private static readonly string[] EventsOfRaces =
    [
        "the object has been modified",
        "\" already exists",
        "CronJob MissingJob", // only the CronJob itself deletes its Jobs in a story
        "PersistentVolumeClaim WaitForFirstConsumer", // a StatefulSet creates the pod right after the claim
        "FailedToUpdateEndpointSlices", // recorded between the deletions of two pods whose node has gone
    ];

    public static Comparison Of(RecordedStory recorded, IReadOnlyList<Answer> answers)
    {
        var ours = new Run(answers);
        List<Run> runs = [.. recorded.Runs.Select(run => new Run(run))];
        var differences = new List<Difference>();
        var reported = new HashSet<(string Fact, string? ListedAs)>();
        var steps = 0;
        while (ours.MoveNext())
        {
            runs.RemoveAll(run => !run.MoveNext());
            if (runs.Count == 0) break;
            var matching = runs.FindAll(run => run.State.SetEquals(ours.State));
            // If the original has several outcomes here, the recorded ones may not be all of them.
            if (matching.Count == 0 && runs.Exists(run => !run.State.SetEquals(runs[0].State))) break;
            if (matching.Count > 0) runs = matching;
            Difference[] earlier = [.. differences];
            Report(ours.Facts.Where(fact => !runs.Exists(run => run.Facts.Contains(fact))), isOurs: true);
            var missing = runs[0].Facts.Where(fact => !ours.Facts.Contains(fact) && !IsLostRace(fact));
            Report(missing.Where(fact => runs.TrueForAll(run => run.Facts.Contains(fact))), isOurs: false);
            steps++;
            if (matching.Count == 0) break;

            // The other facts mostly follow from a different state.
            void Report(IEnumerable<string> facts, bool isOurs) => differences.AddRange(facts
                .Where(fact => matching.Count > 0 || Observer.IsState(fact))
                .Order(StringComparer.Ordinal)
                .Select(fact => new Difference(recorded.Seed, steps, fact, isOurs))
                .Select(d => d with { ListedAs = ListedDifferences.NameOf(d, ours.Facts, runs[0].Facts, earlier) })
                .Where(difference => reported.Add((difference.Fact, difference.ListedAs))));
        }

        return new Comparison(steps, differences);
    }

    /// <summary>Whether the fact is an event that a controller records only if it runs between two writes of another.</summary>
    private static bool IsLostRace(string fact) =>
        fact.StartsWith("events ", StringComparison.Ordinal) && EventsOfRaces.Any(words => fact.Contains(words, StringComparison.Ordinal));

    private sealed class Run(IReadOnlyList<Answer> answers)
    {
        private int _next;
        private string[] _actions = [];

        public HashSet<string> Facts { get; } = [];

        public HashSet<string> State { get; private set; } = [];

        public bool MoveNext()
        {
            if (_next == answers.Count) return false;
            var answer = answers[_next++];
            Facts.ExceptWith([.. answer.Removed, .. _actions]);
            _actions = [.. answer.Actions.Select(action => $"state of step: {action}")];
            Facts.UnionWith([.. answer.Added, .. _actions]);
            State = [.. Facts.Where(Observer.IsState)];
            return true;
        }
    }
}
