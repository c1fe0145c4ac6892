using System.Diagnostics;
using System.Globalization;
using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Observation;
using MiniKube.Machinery.Cluster.Processes;

namespace MiniKube.Benchmarks.Cluster;

/// <summary>Two machines of <c>tests/EndToEnd/Machines/lab</c> install the package. One runs <c>mk init</c>, and the other joins it as a
/// worker. They share no files, because the pages of a shared program would count only half for each.</summary>
internal sealed class MachinesMeasurement(ClusterBenchmarkOptions options)
{
    private const double MaxInitSeconds = 15;
    private const double MaxJoinSeconds = 10;
    private const double MaxClusterMegabytes = 250;
    private const double MaxWorkerMegabytes = 130;

    private static readonly string Lab = $"{ClusterBenchmarkOptions.Root}/tests/EndToEnd/Machines/lab";

    /// <summary>What a machine also runs without a cluster.</summary>
    private static readonly string[] SystemPrograms = ["systemd-journald", "systemd-logind", "dbus-daemon"];

    private string Folder => options.State + "-lab";

    public static async Task RunAsync(ClusterBenchmarkOptions options, Action<Finding> note)
    {
        var measurement = new MachinesMeasurement(options);
        try
        {
            await measurement.MeasureAsync(note);
        }
        finally
        {
            await measurement.LabAsync("stop");
        }
    }

    private async Task MeasureAsync(Action<Finding> note)
    {
        await LabAsync("start", "2");
        var package = options.Package ?? await BuildPackageAsync();
        await LabAsync("install", package);
        var assemblies = await LabAsync("root", "m1", "find /usr/lib/minikube-mk -name mk.dll");
        Console.WriteLine($"{"machines",-10}{(assemblies.Length > 0 ? ProgramForm.Ordinary : ProgramForm.Native)} ({package})");
        // Or the first writes of the store would wait for the files of the machines.
        (await Tool.RunAsync("sync", [])).Require();

        var (init, output) = await TimeAsync("mk init, until the node is Ready", "m1", "sudo mk init", MaxInitSeconds);
        note(init);
        note(await IdleAsync("our processes in an idle cluster on one machine (PSS)", "m1", MaxClusterMegabytes));
        await PrintFlushesAsync();

        var join = output.Select(line => line.Split('#')[0].Trim()).First(line =>
            line.StartsWith("sudo mk join ", StringComparison.Ordinal) && !line.Contains("--control-plane", StringComparison.Ordinal));
        note((await TimeAsync("mk join, until the worker is Ready", "m2", join, MaxJoinSeconds)).Finding);
        note(await IdleAsync("our processes on an idle worker (PSS)", "m2", MaxWorkerMegabytes));
    }

    private async Task<string> BuildPackageAsync() => (await Tool.RunAsync($"{ClusterBenchmarkOptions.Root}/mk",
        ["package", "deb", "--quick", "--output", Folder, "--arch", (await Tool.RunAsync("uname", ["-m"])).Require().Trim()]))
        .Require().Trim();

    /// <summary>The time until the command reports a Ready node. It may go on to wait for the add-ons.</summary>
    private async Task<(Finding Finding, List<string> Output)> TimeAsync(string what, string machine, string command, double limit)
    {
        var (before, begin) = (CpuSeconds(machine), Stopwatch.GetTimestamp());
        var start = new ProcessStartInfo(Lab, ["run", machine, command + " 2>&1"]) { RedirectStandardOutput = true };
        start.Environment["MK_LAB"] = Folder;
        using var process = Process.Start(start)!;
        List<string> output = [];
        TimeSpan? ready = null;
        while (await process.StandardOutput.ReadLineAsync() is { } line)
        {
            output.Add(line);
            if (!line.StartsWith('✓')) continue;
            await Console.Error.WriteLineAsync(line);
            if (line.Contains("Ready", StringComparison.Ordinal)) ready ??= Stopwatch.GetElapsedTime(begin);
        }

        await process.WaitForExitAsync();
        if (process.ExitCode != 0 || ready is null) throw new ClusterException($"{what}: it failed\n{string.Join('\n', output)}");
        var (seconds, cpu) = (Stopwatch.GetElapsedTime(begin).TotalSeconds, CpuSeconds(machine) - before);
        var whole = FormattableString.Invariant($"the whole command {seconds:0.0} s, and {cpu:0.0} s of CPU time");
        return (new Finding(what, ready.Value.TotalSeconds, limit, "s", whole), output);
    }

    private async Task<Finding> IdleAsync(string what, string machine, double limit)
    {
        await Task.Delay(TimeSpan.FromSeconds(options.IdleSeconds));
        var programs = ProgramMemory.Below(InitOf(machine)).ExceptBy(SystemPrograms, p => p.Name, StringComparer.Ordinal).ToList();
        Console.WriteLine($"{"memory of " + machine,-34}{"processes",10}{"PSS MB",10}{"own",8}");
        foreach (var p in programs)
            Console.WriteLine(FormattableString.Invariant($"{p.Name,-34}{p.Processes,10}{p.Megabytes,10:0.0}{p.OwnMegabytes,8:0.0}"));
        var (ours, all) = (programs.FindAll(p => p.IsOurs), programs.Sum(p => p.Megabytes));
        return new Finding(what, ours.Sum(p => p.Megabytes), limit, "MB", FormattableString.Invariant(
            $"{ours.Sum(p => p.Processes)} processes, {ours.Sum(p => p.OwnMegabytes):0} anonymous; {all:0} MB with the other programs"));
    }

    private async Task PrintFlushesAsync()
    {
        var before = await CountAsync();
        await Task.Delay(TimeSpan.FromMinutes(1));
        Console.WriteLine(FormattableString.Invariant($"the idle store flushes its log {await CountAsync() - before:0} times a minute"));

        async Task<double?> CountAsync() => new MetricsText(await LabAsync("root", "m1", "curl -sSf http://127.0.0.1:2381/metrics"))
            .Sum("etcd_disk_wal_fsync_duration_seconds_count");
    }

    private int InitOf(string machine) =>
        int.Parse(File.ReadAllText($"{Folder}/{machine}/pid").Split(' ')[0], CultureInfo.InvariantCulture);

    private double CpuSeconds(string machine) => ProcessTree.CpuSeconds([InitOf(machine), .. ProcessTree.Below(InitOf(machine))]);

    private async Task<string> LabAsync(params string[] arguments) =>
        (await Tool.RunAsync("env", [$"MK_LAB={Folder}", Lab, .. arguments])).Require();
}
