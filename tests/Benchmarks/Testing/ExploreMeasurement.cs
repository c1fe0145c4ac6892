using System.Diagnostics;
using MiniKube.Benchmarks.Cluster;
using MiniKube.Machinery.Cluster.Processes;

namespace MiniKube.Benchmarks.Testing;

/// <summary>The CPU time that our processes use for each run of <c>mk explore</c>. They are sampled one by one, because the time of a
/// parent's children would include the operator.</summary>
internal sealed class ExploreMeasurement
{
    /// <summary>The arguments for the fixed example operator.</summary>
    public const string Example = "-f deploy/examples/operator/config -f deploy/examples/operator/install.yaml "
        + "--scenario deploy/examples/operator/scenario -- artifacts/bin/ExampleOperator/release/database-operator --fixed";

    private const double Goal = 0.5;
    private static readonly TimeSpan SampleInterval = TimeSpan.FromMilliseconds(100);

    private readonly Dictionary<(int Pid, long Start), (Part Part, long Ticks)> _samples = [];

    private enum Part { Mk, Host, Helper, Other }

    /// <param name="arguments">What follows <c>mk explore</c>, for a shell.</param>
    public async Task RunAsync(string mk, string arguments, string folder)
    {
        var log = Path.Combine(folder, "explore.log");
        var script = $"exec >\"$2\" 2>&1 \"$0\" explore --output-dir \"$1\" {arguments}";
        var clock = Stopwatch.StartNew();
        using var search = Scratch.Start(new ProcessStartInfo("/bin/sh", ["-c", script, mk, Path.Combine(folder, "report"), log]));
        long peak = 0;
        while (!search.HasExited)
        {
            peak = Math.Max(peak, ProcessTree.Below(search.Id).Append(search.Id).Distinct().Sum(Sample));
            await Task.Delay(SampleInterval, Scratch.Interrupted);
        }

        var lines = await File.ReadAllLinesAsync(log, Scratch.Interrupted);
        var runs = lines.Count(line => line is [' ', ' ', '[', >= '0' and <= '9', ..]);
        if (search.ExitCode > 1 || runs == 0) throw new IOException($"mk explore has failed:\n{string.Join('\n', lines.TakeLast(40))}");
        var (own, host, helpers) = (Seconds(Part.Mk) / runs, Seconds(Part.Host) / runs, Seconds(Part.Helper) / runs);
        Console.WriteLine(new Finding("a run of mk explore, our CPU time", own + host + helpers, Goal, "s",
            FormattableString.Invariant($"mk {own:0.00}, host {host:0.00}, namespace helper {helpers:0.00}")));
        Console.WriteLine(FormattableString.Invariant($"{"the same of the operator",-58}{Seconds(Part.Other) / runs,8:0.00} {"s",-32}")
            + FormattableString.Invariant($"{runs} runs in {clock.Elapsed.TotalSeconds:0} s, exit code {search.ExitCode}"));
        Console.WriteLine(FormattableString.Invariant($"{"peak memory of our processes",-58}{peak >> 20,8} MB"));
    }

    /// <summary>The kernel rounds user and system time down, which loses one tick of a process on average.</summary>
    private double Seconds(Part part) =>
        (double)_samples.Values.Where(sample => sample.Part == part && sample.Ticks > 0).Sum(sample => sample.Ticks + 1)
        / ProcessStat.TicksPerSecond;

    /// <returns>The resident bytes of the process if it is ours, otherwise 0.</returns>
    private long Sample(int pid)
    {
        try
        {
            // A process that is ending has no command line.
            if (File.ReadAllText($"/proc/{pid}/cmdline").Split('\0') is not [var program, var command, ..]
                || ProcessStat.Read(pid) is not { } stat)
            {
                return 0;
            }

            var part = PartOf(Path.GetFileName(program), command);
            _samples[(pid, stat.StartTicks)] = (part, stat.CpuTicks);
            return part == Part.Other ? 0 : stat.ResidentBytes;
        }
        catch (IOException)
        {
            // It has ended, and its last sample counts.
            return 0;
        }
    }

    private static Part PartOf(string program, string command) => (program, command) switch
    {
        ("mk", "explore") => Part.Mk,
        ("mk-testing-host", "serve") => Part.Host,
        ("mk-testing-host" or "unshare", _) => Part.Helper,
        _ => Part.Other,
    };
}
