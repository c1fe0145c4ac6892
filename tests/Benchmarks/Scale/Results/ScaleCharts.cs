using MiniKube.Benchmarks.Charts;

namespace MiniKube.Benchmarks.Scale.Results;

/// <summary>The charts of a page: those that compare the sides, and those of the processes of one side.</summary>
internal static class ScaleCharts
{
    public static IEnumerable<TimeChart> Of(IReadOnlyList<RunResult> runs)
    {
        Mark[] kills = [.. runs.Index().SelectMany(run => Kill(run.Item, Svg.Palette[run.Index]))];
        var end = runs.SelectMany(run => run.Samples).Select(sample => sample.Seconds).Append(10).Max();
        Line[] running = [.. runs.Select(run => LineOf(run, run.Name, sample => sample.Running))];
        yield return new("Running pods", Units.Count, running) { Marks = kills, End = end };
        foreach (var (measure, name, limit) in Objective.All)
        {
            Line[] lines = [.. runs.Select(run => LineOf(run, run.Name, s => s.Slowest.Find(figure => figure.Measure == measure)?.P99))];
            var title = measure == Measure.PodStart ? $"p99 of {name}" : $"p99 of {name}, for the slowest kind";
            yield return new(title, seconds => Units.Time(seconds), lines)
            {
                Marks = kills,
                End = end,
                Limit = limit,
                IsLogarithmic = true,
            };
        }
    }

    public static IEnumerable<TimeChart> OfProcesses(RunResult run)
    {
        string[] components = [.. run.Samples.SelectMany(sample => sample.Usage).Select(usage => usage.Component).Distinct()];
        Mark[] kill = [.. Kill(run, Svg.Ink)];
        Line[] memory = [.. components.Select(name => LineOf(run, name, sample => UsageOf(sample, name)?.Megabytes))];
        yield return new("Resident memory (MB)", Units.Count, memory) { Marks = kill };
        yield return new("CPU (percent of one core)", Units.Count, [.. components.Select(name => Cpu(run, name))]) { Marks = kill };
    }

    private static IEnumerable<Mark> Kill(RunResult run, string color) =>
        run.Kill is { } kill ? [new(kill.At, "leader killed", color)] : [];

    private static Usage? UsageOf(Sample sample, string component) => sample.Usage.Find(usage => usage.Component == component);

    private static Line LineOf(RunResult run, string name, Func<Sample, double?> value) =>
        new(name, [.. run.Samples.Where(sample => value(sample) is not null).Select(sample => (sample.Seconds, value(sample)!.Value))]);

    /// <summary>Samples that are close together are left out, because CPU time is counted in coarse ticks.</summary>
    private static Line Cpu(RunResult run, string component) => new(component,
    [
        .. from pair in run.Samples.Zip(run.Samples.Skip(1))
           let seconds = pair.Second.Seconds - pair.First.Seconds
           where seconds >= 1
           let used = UsageOf(pair.Second, component)?.CpuSeconds - UsageOf(pair.First, component)?.CpuSeconds
           select (pair.Second.Seconds, 100 * (used ?? 0) / seconds),
    ]);
}
