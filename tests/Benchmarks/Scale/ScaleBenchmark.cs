using System.Globalization;
using System.Runtime.InteropServices;
using MiniKube.Benchmarks.Scale.Processes;
using MiniKube.Benchmarks.Scale.Results;
using static MiniKube.Benchmarks.Scale.Results.Units;

namespace MiniKube.Benchmarks.Scale;

/// <summary><c>mk bench scale</c>: Kubernetes' own definition of its largest cluster. docs/reference/scale.md has the method.</summary>
internal static class ScaleBenchmark
{
    private static readonly PosixSignal[] Signals = [PosixSignal.SIGINT, PosixSignal.SIGTERM, PosixSignal.SIGHUP];

    /// <returns>0 if the first side meets the objectives, 1 if it does not, and 2 if nothing can run.</returns>
    public static async Task<int> RunAsync(ScaleOptions options)
    {
        List<(Side Side, RunResult Result)> runs = [];
        if (!OperatingSystem.IsLinux())
        {
            await Console.Error.WriteLineAsync("Error: this benchmark runs only on Linux");
            return 2;
        }

        options = WithSavedSize(options);
        await CheckAsync(options);
        if (options.RunsOurs) runs.Add(await DescribeAsync(Side.Ours(options), options));
        if (options.RunsOriginals) runs.Add(await DescribeAsync(Side.Originals(options), options));
        var output = new OutputFolder(Path.GetFullPath(options.Output));
        output.Prepare(runs.Select(run => run.Side.Key));
        foreach (var (side, result) in runs)
        {
            if (!await RunAsync(options, side, result, output)) break;
        }

        Console.WriteLine($"The charts are in {output.Page}");
        return Verdict.Of(runs[0].Result).IsMet ? 0 : 1;
    }

    /// <exception cref="OptionException">A side has no usable saved cluster, or the two differ in size.</exception>
    private static ScaleOptions WithSavedSize(ScaleOptions options)
    {
        if (options.Load.Length == 0) return options;
        var sizes = options.Sides.Select(side => SavedCluster.ReadUsable(options.Load, side))
            .Select(saved => (saved.Nodes, saved.Pods));
        return sizes.Distinct().ToList() is [var (nodes, pods)] ? options with { GivenNodes = nodes, GivenPods = pods }
            : throw new OptionException("load", "the two saved clusters differ in size; choose one with --only");
    }

    /// <exception cref="OptionException">The machine cannot run the test.</exception>
    private static async Task CheckAsync(ScaleOptions options)
    {
        var (limit, needed) = (OpenFiles.Limit(), OpenFiles.NeededFor(options.Nodes));
        if (limit < needed)
            throw new OptionException("nodes", $"{options.Nodes} needs {needed} open files, but the limit (ulimit -Hn) is {limit}");
        await ProgramVersion.OfAsync("bundle", $"{options.Bundle}/mk-simulator");
        foreach (var side in options.Save.Length > 0 ? options.Sides : []) SavedCluster.RequireRoom(options.Save, side);
    }

    private static async Task<(Side, RunResult)> DescribeAsync(Side side, ScaleOptions options)
    {
        var versions = await Task.WhenAll(side.Flags.Zip(side.Programs, VersionAsync));
        var memory = Memory(GC.GetGCMemoryInfo().TotalAvailableMemoryBytes / (1024.0 * 1024));
        List<string> settings =
        [
            string.Join(", ", versions),
            string.Create(CultureInfo.InvariantCulture, $"{DateTime.UtcNow:yyyy-MM-dd}, {Environment.ProcessorCount} cores, {memory}"),
            $"{Count(options.Nodes, "node")}, {Count(options.Pods, "pod")}, at most {Count(options.Rate, "pod")} a second "
                + $"and {Count(options.MaxStarting)} at a time",
        ];
        var name = side.Key == "ours" ? $"{side.Name} ({ProgramForm.Of(side.ApiServer)})" : side.Name;
        return (side, new RunResult(name, settings) { Skipped = [.. options.Skip], IsLoaded = options.Load.Length > 0 });
    }

    private static async Task<string> VersionAsync(string flag, string program)
    {
        var (name, version) = (Path.GetFileName(program), await ProgramVersion.OfAsync(flag, program));
        return version.StartsWith(name, StringComparison.Ordinal) ? version : $"{name} ({version})";
    }

    /// <returns>False if the user has interrupted it.</returns>
    private static async Task<bool> RunAsync(ScaleOptions options, Side side, RunResult result, OutputFolder output)
    {
        Console.WriteLine(string.Join("\n  ", [result.Name, .. result.Settings]));
        Console.WriteLine(Columns("time", "phase", "nodes", "running", "p99: calls", "lists", "starts", "memory"));
        using var run = new ScaleRun(options, side, result, output.Logs(side.Key), sample =>
        {
            Console.WriteLine(Columns(Clock(sample.Seconds), sample.Phase, Count(sample.Nodes), Count(sample.Running),
                P99(sample.Slowest, Measure.Call), P99(sample.Slowest, Measure.List), P99(sample.Slowest, Measure.PodStart),
                Memory(result.Stages[^1].PeakMegabytes)));
            output.Save(side.Key, result);
        });
        var isInterrupted = false;
        var registrations = Array.ConvertAll(Signals, signal => PosixSignalRegistration.Create(signal, context =>
        {
            context.Cancel = isInterrupted = true;
            run.End("it was interrupted");
        }));
        await run.RunAsync();
        Console.WriteLine($"\n{Verdict.Of(result)}\n");
        if (run.Saving is { } saving) Console.WriteLine(saving);
        output.Save(side.Key, result);
        Array.ForEach(registrations, registration => registration.Dispose());
        return !isInterrupted;
    }

    private static string Columns(params string[] cells) => string.Concat(cells.Select(cell => cell.PadLeft(11)));
}
