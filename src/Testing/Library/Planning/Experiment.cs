using System.Text.RegularExpressions;
using MiniKube.Testing.Comparing;
using MiniKube.Testing.Evidence;
using MiniKube.Testing.Protocol;

namespace MiniKube.Testing.Planning;

/// <summary>What every run of a search is given: the options, and what the runs without faults have shown.</summary>
internal sealed partial record Experiment(ExploreOptions Options)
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

    /// <summary>The objects that it changes before the scenario, as <see cref="JournalEntry.Target"/>.</summary>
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
        Pauses.SelectMany((pause, i) => pause.Noise.Except(Expected.Noise).Select(noisy => WrongState.PrefixOf(i) + noisy)));

    public Symptoms Symptoms { get; init; } = new([], []);

    /// <summary>A wrong state between two steps is reported only if the end is right.</summary>
    public Failure? FailureOf(Outcome run) => FailuresOf(run).FirstOrDefault();

    /// <summary>Describes all that has gone wrong in a run, including what its first failure hides.</summary>
    public List<Symptom> SymptomsOf(Trial trial, Outcome run)
    {
        var failures = FailuresOf(run).ToLookup(failure => failure is WrongState { Step: not null });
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
        var failure = FailureOf(run)!;
        var kind = failure.Kind;
        var problem = failure is WrongState wrong ? wrong.WithoutLostValues().Problem : failure.Problem;
        var namespaces = Pauses.Append(Expected).SelectMany(good => good?.State.Objects ?? []).Select(item => item.Namespace).ToHashSet();
        var lines = Word().Replace(problem, word => namespaces.Contains(word.Value) ? "*" : word.Value).Split('\n');
        return $"{kind} " + (kind is FindingKind.DifferentState or FindingKind.DisruptiveUpgrade
            ? string.Join('\n', lines.Distinct().Order(StringComparer.Ordinal))
            : string.Concat(lines.Take(kind == FindingKind.NeverAtRest ? 2 : 1).SelectMany(line => line).Where(char.IsLetter)));
    }

    private IEnumerable<Failure> FailuresOf(Outcome run)
    {
        if (Different(Expected?.DifferencesOf(run.State), null) is { } atEnd) yield return atEnd;
        if (run.Failure is { } failure) yield return failure;
        for (var step = 0; step < Math.Min(Pauses.Count, run.Pauses.Count); step++)
        {
            if (Different(Pauses[step].DifferencesOf(run.Pauses[step].State), step) is { } afterStep) yield return afterStep;
        }

        if (Expected is not null && run.Disruptions.ExceptBy(UsualDisruptions, own => own.Key).ToList() is [_, ..] more)
            yield return new UnsafeUpgrade([.. more.Select(own => own.Change)]);
    }

    [GeneratedRegex("[A-Za-z0-9-]+")]
    private static partial Regex Word();

    private static WrongState? Different(List<Difference>? differences, int? step) =>
        differences is [_, ..] ? new(differences, step) : null;
}
