using MiniKube.Testing.Comparing;
using MiniKube.Testing.Evidence;

namespace MiniKube.Testing.Planning;

/// <summary>What a search learns from runs without faults.</summary>
internal sealed partial record Experiment
{
    /// <summary>Makes a run the one with which later runs are compared.</summary>
    public Experiment Expect(Outcome first) => this with
    {
        Expected = new(first.State!),
        Pauses = [.. first.Pauses.Select(pause => new Expectation(pause.State!))],
        Watches = first.Reads.Any(reads => reads.Watches > 0),
        Watched = first.Watched,
        AlwaysComputes = first.AlwaysComputes,
        WrittenAtStart = [.. first.WrittenAtStart],
        UsualDisruptions = [.. first.Disruptions.Select(disruption => disruption.Key)],
        DeadWebhooks = first.DeadWebhooks,
        UsualWrites = first.Writes.Count(write => write.Changed),
    };

    /// <summary>Stops comparing what differs in a further run.</summary>
    public Experiment LearnNoise(Outcome run) => this with
    {
        Expected = Expected!.Learn(run.State!),
        Pauses = [.. Pauses.Zip(run.Pauses, (expected, pause) => expected.Tolerate(pause.State!))],
        UsualDisruptions = [.. UsualDisruptions.Union(run.Disruptions.Select(disruption => disruption.Key))],
    };

    /// <summary>Stops comparing the objects that a race decides, so that no fault is blamed for them.</summary>
    public Experiment Tolerate(Race? race) => race is null ? this : this with { Expected = Expected!.Without(race.Objects) };

    /// <summary>Learns from the second run how long a fault must last, and which writes the operator always makes at its start.</summary>
    public Experiment LearnTiming(Outcome second) => this with
    {
        HoldPeriod = HoldPeriodOf(second),
        WrittenAtStart = [.. WrittenAtStart.Intersect(second.WrittenAtStart)],
    };

    /// <summary>Longer than the operator's longest pause before a write, so that a fault lasts until it has reacted. A write that a
    /// timer repeats is no reaction.</summary>
    private TimeSpan HoldPeriodOf(Outcome run)
    {
        var changes = run.Writes.Where(write => write.Changed && write.Sequence > run.ScenarioStart).ToList();
        var firsts = changes.DistinctBy(write => (write.Request, write.Content)).Select(write => write.Sequence).ToHashSet();
        var pauses = changes.Zip(changes.Skip(1))
            .Where(pair => pair.Second.User == run.User && (pair.Second.Content is null || firsts.Contains(pair.Second.Sequence)))
            .Select(pair => pair.Second.Time - pair.First.Time);
        var longest = pauses.DefaultIfEmpty().Max();
        return TimeSpan.FromTicks(Math.Clamp((longest * 1.5).Ticks, Options.QuietPeriod.Ticks, Options.Patience.Ticks));
    }
}
