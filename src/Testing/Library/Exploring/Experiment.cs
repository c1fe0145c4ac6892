using System.Text.RegularExpressions;

namespace MiniKube.Testing.Exploring;

/// <summary>What all runs of a search share: the user's input, and what the runs without faults have shown.</summary>
/// <param name="Template">Each run has a copy of this cluster.</param>
internal sealed partial record Experiment(TestCluster Template, TestOperator Operator, Func<TestCluster, CancellationToken, Task> Scenario,
    ExploreOptions Options)
{
    /// <summary>The state in which a run may end without waiting any longer. Null for the first.</summary>
    public Expectation? Expected { get; init; }

    /// <summary>The same for each <see cref="Pause"/>.</summary>
    public IReadOnlyList<Expectation> Pauses { get; init; } = [];

    /// <summary>The resources that the operator watches when it is ready. With an upgrade, a second list is for the new operator.
    /// </summary>
    public IReadOnlyList<IReadOnlyList<string>> Watched { get; init; } = [];

    /// <summary>Whether the operator never stops using a processor. Runs then do not wait for that.</summary>
    public bool AlwaysComputes { get; init; }

    /// <summary>The objects that it changes before the scenario, as <see cref="Write.Target"/>.</summary>
    public IReadOnlyList<string> WrittenAtStart { get; init; } = [];

    /// <summary>The URLs of the webhooks that nobody serves. The host does not wait for them.</summary>
    public IReadOnlyList<string> DeadWebhooks { get; init; } = [];

    public IReadOnlyList<SavedKey> Keys { get; init; } = [];

    /// <summary>See <see cref="State.RandomNames"/>.</summary>
    public IReadOnlyList<string> RandomNames { get; init; } = [];

    /// <summary>False for an operator that polls. Null while that is not known.</summary>
    public bool? Watches { get; init; }

    /// <summary>For how long nothing must happen before a fault is released.</summary>
    public TimeSpan HoldPeriod { get; init; }

    /// <summary>The number of writes in a run without faults.</summary>
    public int UsualWrites { get; init; } = 1000;

    /// <summary>The keys of what an upgrade disrupts without faults.</summary>
    public IReadOnlyList<string> UsualDisruptions { get; init; } = [];

    /// <summary>Whether a failure is being confirmed. The scenario's waits for rest then last as long as the patience.</summary>
    public bool IsConfirming { get; init; }

    /// <summary>All that is not compared, at the end or between steps.</summary>
    public IEnumerable<string> Noise => Expected!.Noise.Select(noisy => noisy.ToString()).Order(StringComparer.Ordinal).Concat(
        Pauses.SelectMany((pause, i) => pause.Noise.Except(Expected.Noise).Select(noisy => AfterStep(i) + noisy)));

    public Symptoms Symptoms { get; init; } = new([], []);

    /// <summary>A wrong state between two steps is reported only if the end is right.</summary>
    public Failure? FailureOf(Outcome run) => FailuresOf(run).FirstOrDefault();

    /// <summary>Describes all that has gone wrong in a run, including what its first failure hides.</summary>
    public List<Symptom> SymptomsOf(Trial trial, Outcome run)
    {
        var failures = FailuresOf(run).ToLookup(failure => failure.Problem.StartsWith("after step ", StringComparison.Ordinal));
        var lasting = failures[false].SelectMany(Symptoms.Describe).Distinct().ToList();
        var transient = failures[true].SelectMany(Symptoms.Describe).Except(lasting).Select(damage => Symptom.Transient + damage);
        return [.. lasting.Concat(transient).Select(damage => new Symptom(trial.Kind, damage))];
    }

    /// <summary>Whether a run has failed, and known findings cover all its damage.</summary>
    public bool IsAccepted(Trial trial, Outcome run) =>
        Options.Accepts is { } accepts && SymptomsOf(trial, run) is [_, ..] symptoms && symptoms.All(accepts);

    /// <summary>Equal for failed runs that are reported together. The same damage in another namespace is the same bug. Only a difference
    /// has no details that vary between runs.</summary>
    public string GroupOf(Outcome run)
    {
        var (kind, problem) = FailureOf(run)!;
        var namespaces = Pauses.Append(Expected).SelectMany(good => good?.State.Objects ?? []).Select(item => item.Namespace).ToHashSet();
        var lines = Word().Replace(KeptValues.WithoutValues(problem), word => namespaces.Contains(word.Value) ? "*" : word.Value)
            .Split('\n');
        return $"{kind} " + (kind is FindingKind.DifferentState or FindingKind.DisruptiveUpgrade
            ? string.Join('\n', lines.Distinct().Order(StringComparer.Ordinal))
            : string.Concat(lines.Take(kind == FindingKind.NeverAtRest ? 2 : 1).SelectMany(line => line).Where(char.IsLetter)));
    }

    private IEnumerable<Failure> FailuresOf(Outcome run)
    {
        if (Different(Expected?.DifferencesOf(run.State), "") is { } atEnd) yield return atEnd;
        if (run.Failure is { } failure) yield return failure;
        for (var step = 0; step < Math.Min(Pauses.Count, run.Pauses.Count); step++)
        {
            if (Different(Pauses[step].DifferencesOf(run.Pauses[step].State), AfterStep(step)) is { } afterStep) yield return afterStep;
        }

        if (Expected is not null && run.Disruptions.ExceptBy(UsualDisruptions, own => own.Key).ToList() is [_, ..] more)
            yield return new(FindingKind.DisruptiveUpgrade, string.Join('\n', more.Select(own => own.Text)));
    }

    [GeneratedRegex("[A-Za-z0-9-]+")]
    private static partial Regex Word();

    private static string AfterStep(int index) => FormattableString.Invariant($"after step {index + 1}: ");

    private static Failure? Different(List<string>? lines, string prefix) =>
        lines is [_, ..] ? new(FindingKind.DifferentState, string.Join('\n', lines.Select(line => prefix + line))) : null;
}

/// <summary>How a run has gone wrong.</summary>
internal sealed record Failure(FindingKind Kind, string Problem)
{
    /// <summary>Whether two failures of one kind may have the same cause. Two states must differ in at least one common object.</summary>
    public bool Resembles(Failure other) => Kind != FindingKind.DifferentState || Objects().Intersect(other.Objects()).Any();

    /// <summary>Each difference begins with the resource and the name.</summary>
    public static string ObjectOf(string difference) => string.Join(' ', difference.Split(' ').Take(2)).TrimEnd(':');

    /// <summary>Says what to do about an operator that keeps writing. It is empty for other failures.</summary>
    public string Advice(Wording wording) =>
        Kind != FindingKind.NeverAtRest || Problem.StartsWith("the operator ", StringComparison.Ordinal)
        ? ""
        : "An operator must not write when nothing has changed, because each write wakes it again. If the writes are intended, leave "
            + $"the object out with {wording.Option(nameof(ExploreOptions.Ignore))}.";

    private IEnumerable<string> Objects() => Problem.Split('\n')
        .Select(line => line.StartsWith("after step ", StringComparison.Ordinal) ? line.Split(": ", 2)[^1] : line)
        .Select(ObjectOf);
}
