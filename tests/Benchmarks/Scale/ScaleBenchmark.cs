using System.Globalization;
using System.Runtime.InteropServices;
using MiniKube.Benchmarks.Scale.Processes;
using MiniKube.Benchmarks.Scale.Results;
using static MiniKube.Benchmarks.Scale.Results.Units;

namespace MiniKube.Benchmarks.Scale;

/// <summary><c>mk bench scale</c>: Kubernetes' own definition of its largest cluster. docs/scale.md has the method.</summary>
internal static class ScaleBenchmark
{
    private static readonly PosixSignal[] Signals = [PosixSignal.SIGINT, PosixSignal.SIGTERM, PosixSignal.SIGHUP];

    /// <returns>0 if the first side meets the objectives, 1 if it does not, and 2 if nothing can run.</returns>
    public static async Task<int> RunAsync(ScaleOptions options)
    {
        List<(Side Side, RunResult Result)> runs = [];
        try
        {
            await CheckAsync(options);
            if (options.RunsOurs) runs.Add(await DescribeAsync(Side.Ours(options), options));
            if (options.RunsOriginals) runs.Add(await DescribeAsync(Side.Originals(options), options));
            Directory.CreateDirectory(options.Output);
        }
        catch (Exception e) when (e is ArgumentException or IOException or UnauthorizedAccessException)
        {
            await Console.Error.WriteLineAsync($"Error: {e.Message}");
            return 2;
        }

        var output = new OutputFolder(Path.GetFullPath(options.Output));
        foreach (var (side, result) in runs)
        {
            if (!await RunAsync(options, side, result, output)) break;
        }

        Console.WriteLine($"The charts are in {output.Page}");
        return Verdict.Of(runs[0].Result).IsMet ? 0 : 1;
    }

    /// <exception cref="ArgumentException">The machine cannot run the test.</exception>
    private static async Task CheckAsync(ScaleOptions options)
    {
        if (!OperatingSystem.IsLinux()) throw new ArgumentException("this benchmark runs only on Linux");
        var (limit, needed) = (OpenFiles.Limit(), OpenFiles.NeededFor(options.Nodes));
        if (limit < needed)
            throw new ArgumentException($"--nodes {options.Nodes} needs {needed} open files, but the limit (ulimit -Hn) is {limit}");
        await ProgramVersion.OfAsync($"{options.Bundle}/mk-simulator");
    }

    private static async Task<(Side, RunResult)> DescribeAsync(Side side, ScaleOptions options)
    {
        var versions = await Task.WhenAll(side.Programs.Select(VersionAsync));
        var memory = Memory(GC.GetGCMemoryInfo().TotalAvailableMemoryBytes / (1024.0 * 1024));
        List<string> settings =
        [
            string.Join(", ", versions),
            string.Create(CultureInfo.InvariantCulture, $"{DateTime.UtcNow:yyyy-MM-dd}, {Environment.ProcessorCount} cores, {memory}"),
            $"{Count(options.Nodes)} nodes, {Count(options.Pods)} pods, at most {Count(options.Rate)} pods a second "
                + $"and {Count(options.MaxStarting)} at a time",
        ];
        return (side, new RunResult(side.Name, settings) { Skipped = [.. options.Skip] });
    }

    private static async Task<string> VersionAsync(string program)
    {
        var (name, version) = (Path.GetFileName(program), await ProgramVersion.OfAsync(program));
        return version.StartsWith(name, StringComparison.Ordinal) ? version : $"{name} ({version})";
    }

    /// <returns>False if the user has interrupted it.</returns>
    private static async Task<bool> RunAsync(ScaleOptions options, Side side, RunResult result, OutputFolder output)
    {
        Console.WriteLine(string.Join("\n  ", [side.Name, .. result.Settings]));
        Console.WriteLine(Columns("time", "phase", "nodes", "running", "p99: calls", "lists", "starts", "memory"));
        using var run = new ScaleRun(options, side, result, sample =>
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
        output.Save(side.Key, result);
        Array.ForEach(registrations, registration => registration.Dispose());
        return !isInterrupted;
    }

    private static string Columns(params string[] cells) => string.Concat(cells.Select(cell => cell.PadLeft(11)));
}
