using System.Diagnostics;
using System.Globalization;
using MiniKube.Benchmarks.Cluster;
using MiniKube.Machinery.Cluster.Layout;

namespace MiniKube.Benchmarks.Scheduling;

/// <summary>Memory and speed of a scheduler process in a cluster with many nodes and pods.</summary>
internal static class LargeClusterBenchmark
{
    /// <param name="args"><c>[--nodes 5000] [--bound 100000] [--pods 3000]</c>: the pods that are there before, and those to place.</param>
    public static async Task<int> RunAsync(IReadOnlyList<string> args)
    {
        var (nodes, bound, pods) = (Number(args, "--nodes", 5000), Number(args, "--bound", 100_000), Number(args, "--pods", 3000));
        await using var cluster = await LargeCluster.StartAsync(nodes, bound);
        var folder = Directory.CreateTempSubdirectory("mk-bench-");
        var began = Stopwatch.GetTimestamp();
        using var scheduler = Start(cluster.Address, folder.FullName);
        try
        {
            await cluster.Watched;
            var read = Stopwatch.GetElapsedTime(began);
            await Task.Delay(TimeSpan.FromSeconds(2));
            Report(scheduler.Id, $"read {nodes} nodes and {bound} pods in {read.TotalSeconds:N1} s");
            for (var round = 0; round < 2; round++)
            {
                var took = await cluster.PlaceAsync(bound + (round * pods), pods);
                Report(scheduler.Id, $"placed {pods} pods: {(int)(pods / took.TotalSeconds)} pods/s");
            }

            await Task.Delay(TimeSpan.FromSeconds(Number(args, "--quiet-seconds", 30)));
            Report(scheduler.Id, "quiet");
            return 0;
        }
        finally
        {
            scheduler.Kill();
            folder.Delete(recursive: true);
        }
    }

    private static Process Start(string address, string folder)
    {
        var kubeconfig = Path.Combine(folder, "kubeconfig");
        File.WriteAllText(kubeconfig, $$"""
            current-context: c
            clusters: [{name: c, cluster: {server: "{{address}}"} }]
            contexts: [{name: c, context: {cluster: c, user: u} }]
            users: [{name: u, user: {token: t} }]
            """);
        var start = new ProcessStartInfo(Path.Combine(AppContext.BaseDirectory, "mk-scheduler"),
            [$"--kubeconfig={kubeconfig}", "--secure-port=0", "--leader-elect=false"])
        {
            RedirectStandardError = true,
            RedirectStandardOutput = true,
        };
        foreach (var (name, value) in RuntimeSettings.Server) start.Environment[name] = value;
        var process = Process.Start(start)!;
        process.OutputDataReceived += (_, _) => { };
        process.ErrorDataReceived += (_, line) =>
        {
            if (line.Data?.Contains("Bound pod", StringComparison.Ordinal) == false) Console.Error.WriteLine(line.Data);
        };
        process.BeginOutputReadLine();
        process.BeginErrorReadLine();
        return process;
    }

    private static void Report(int pid, string what)
    {
        var peak = File.ReadLines($"/proc/{pid}/status").First(l => l.StartsWith("VmHWM:", StringComparison.Ordinal));
        var most = double.Parse(peak.Split(' ', StringSplitOptions.RemoveEmptyEntries)[^2], CultureInfo.InvariantCulture) / 1024;
        Console.WriteLine(string.Create(CultureInfo.InvariantCulture,
            $"{what}; {ProcessReading.Of(pid).ResidentMegabytes:N0} MB resident, {most:N0} MB at most"));
    }

    private static int Number(IReadOnlyList<string> args, string name, int otherwise)
    {
        for (var i = 0; i < args.Count - 1; i++)
        {
            if (args[i] == name) return int.Parse(args[i + 1], CultureInfo.InvariantCulture);
        }

        return otherwise;
    }
}
