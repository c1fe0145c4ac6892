using System.Diagnostics;
using System.Globalization;
using MiniKube.Benchmarks.Cluster;

namespace MiniKube.Benchmarks.Scheduling;

/// <summary>A component that is a client of an API server, with the settings of the runtime that <c>mk up</c> gives it.
/// Variables of the benchmark's own environment take precedence, so that it can be profiled.</summary>
internal sealed class MeasuredProcess : IDisposable
{
    private static readonly string[] Routine = ["Bound pod", "listed 0 objects"];
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("mk-bench-");
    private readonly Process _process;

    /// <param name="program">A path from <see cref="Choose"/>.</param>
    public MeasuredProcess(string program, IReadOnlyDictionary<string, string> runtime, LargeCluster cluster, params string[] flags)
        : this(program, runtime, folder => WriteKubeconfig(folder, cluster), flags)
    {
    }

    /// <param name="kubeconfig">Gets a temporary folder, and returns the path of a kubeconfig.</param>
    public MeasuredProcess(string program, IReadOnlyDictionary<string, string> runtime, Func<string, string> kubeconfig,
        params string[] flags)
    {
        var start = new ProcessStartInfo(program,
            [$"--kubeconfig={kubeconfig(_folder.FullName)}", "--secure-port=0", "--leader-elect=false", .. flags])
        {
            RedirectStandardError = true,
            RedirectStandardOutput = true,
        };
        foreach (var (name, value) in runtime) start.Environment.TryAdd(name, value);
        _process = Process.Start(start)!;
        _process.OutputDataReceived += (_, _) => { };
        _process.ErrorDataReceived += (_, line) =>
        {
            if (line.Data is { } text && !Routine.Any(text.Contains)) Console.Error.WriteLine(text);
        };
        _process.BeginOutputReadLine();
        _process.BeginErrorReadLine();
    }

    public TimeSpan CpuTime => TimeSpan.FromMilliseconds(ProcessReading.Of(_process.Id).Ticks * 10);

    /// <summary>The path of <c>--program</c>, or of the program in <c>--bundle</c>, or of the one that was built with the benchmark.
    /// Prints its form.</summary>
    public static string Choose(IReadOnlyList<string> args, string name)
    {
        var path = Path.GetFullPath(Path.Combine(args.Option("--bundle", AppContext.BaseDirectory), args.Option("--program", name)));
        ProgramForm.Print(path, args.Contains("--program") ? "program" : "bundle");
        return path;
    }

    /// <exception cref="InvalidOperationException">The process has ended.</exception>
    public async Task WaitUntilAsync(Func<bool> condition)
    {
        while (!condition())
        {
            if (_process.HasExited) throw new InvalidOperationException($"the process ended with code {_process.ExitCode}");
            await Task.Delay(TimeSpan.FromMilliseconds(20));
        }
    }

    /// <summary>Prints a line with the memory of the process now, and the most that it has had since its start.</summary>
    public void Report(string what)
    {
        var peak = File.ReadLines($"/proc/{_process.Id}/status").First(l => l.StartsWith("VmHWM:", StringComparison.Ordinal));
        var most = double.Parse(peak.Split(' ', StringSplitOptions.RemoveEmptyEntries)[^2], CultureInfo.InvariantCulture) / 1024;
        Console.WriteLine(string.Create(CultureInfo.InvariantCulture,
            $"{what}; {ProcessReading.Of(_process.Id).ResidentMegabytes:N0} MB resident, {most:N0} MB at most"));
    }

    public void Dispose()
    {
        _process.Kill();
        _process.Dispose();
        _folder.Delete(recursive: true);
    }

    private static string WriteKubeconfig(string folder, LargeCluster cluster)
    {
        var kubeconfig = Path.Combine(folder, "kubeconfig");
        File.WriteAllText(kubeconfig, $$"""
            current-context: c
            clusters: [{name: c, cluster: {server: "{{cluster.Address}}"} }]
            contexts: [{name: c, context: {cluster: c, user: u} }]
            users: [{name: u, user: {token: t} }]
            """);
        return kubeconfig;
    }
}
