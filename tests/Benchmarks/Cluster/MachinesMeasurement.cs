using System.Globalization;
using MiniKube.Machinery.Cluster.Observation;
using MiniKube.Machinery.Cluster.Processes;

namespace MiniKube.Benchmarks.Cluster;

/// <summary>Two machines of <c>tests/EndToEnd/Machines/lab</c> install the package. One runs <c>mk init</c>, and the other joins it as a
/// worker. They share no files, because the pages of a shared program would count only half for each.</summary>
internal sealed class MachinesMeasurement(ClusterBenchmarkOptions options)
{
    private const double MaxClusterMegabytes = 250;
    private const double MaxWorkerMegabytes = 130;

    internal static readonly string Lab = $"{ClusterBenchmarkOptions.Root}/tests/EndToEnd/Machines/lab";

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

        var output = await LabAsync("run", "m1", "sudo mk init 2>&1");
        note(await IdleAsync("our processes in an idle cluster on one machine (PSS)", "m1", MaxClusterMegabytes));
        await PrintFlushesAsync();

        await LabAsync("run", "m2", JoinCommandIn(output));
        note(await IdleAsync("our processes on an idle worker (PSS)", "m2", MaxWorkerMegabytes));
    }

    private async Task<string> BuildPackageAsync() => (await Tool.RunAsync($"{ClusterBenchmarkOptions.Root}/mk",
        ["package", "deb", "--quick", "--output", Folder, "--arch", (await Tool.RunAsync("uname", ["-m"])).Require().Trim()]))
        .Require().Trim();

    /// <summary>The command for a worker in the output of <c>mk init</c>.</summary>
    internal static string JoinCommandIn(string output) => output.Split('\n').Select(line => line.Split('#')[0].Trim()).First(line =>
        line.StartsWith("sudo mk join ", StringComparison.Ordinal) && !line.Contains("--control-plane", StringComparison.Ordinal));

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

    private async Task<string> LabAsync(params string[] arguments) =>
        (await Tool.RunAsync("env", [$"MK_LAB={Folder}", Lab, .. arguments])).Require();
}
