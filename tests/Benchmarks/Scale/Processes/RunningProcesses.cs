using System.Collections.Concurrent;
using System.Diagnostics;
using System.Globalization;
using MiniKube.Benchmarks.Scale.Results;
using MiniKube.Machinery.Cluster.Observation;

namespace MiniKube.Benchmarks.Scale.Processes;

/// <summary>The running processes of one side. Disposing it kills them.</summary>
/// <param name="logs">The folder for their output.</param>
/// <param name="died">Called with the reason when a process ends by itself.</param>
internal sealed class RunningProcesses(ScaleLayout layout, string logs, Action<string> died) : IAsyncDisposable
{
    private static readonly TimeSpan Downtime = TimeSpan.FromSeconds(10), Poll = TimeSpan.FromMilliseconds(200);

    private readonly ConcurrentDictionary<string, Process> _running = [];
    private readonly HttpClient _http = new(new SocketsHttpHandler { UseProxy = false }) { Timeout = TimeSpan.FromSeconds(10) };

    public ProcessUsage Usage { get; } = new();

    /// <summary>Deletes the logs of an earlier run, and no other file.</summary>
    public static void DeleteLogs(ScaleLayout layout, string logs)
    {
        foreach (var launch in layout.All()) File.Delete(LogOf(launch, logs));
    }

    /// <summary>The shell only redirects the output, so that the driver need not copy it.</summary>
    public void Start(Launch launch)
    {
        var log = LogOf(launch, logs);
        var start = new ProcessStartInfo("/bin/sh",
            ["-c", "exec \"$@\" >>\"$0\" 2>&1 </dev/null", log, launch.Program, .. launch.Arguments]);
        foreach (var (name, value) in launch.Environment) start.Environment[name] = value;
        var process = _running[launch.Name] = Process.Start(start)!;
        Usage.Follow(launch.Component, process.Id);
        process.Exited += (_, _) =>
        {
            if (_running.GetValueOrDefault(launch.Name) == process) died($"{launch.Name} has exited; see {log}");
        };
        process.EnableRaisingEvents = true;
    }

    /// <summary>Waits until a member of the store says that it leads, and returns its number.</summary>
    public async Task<int> LeaderAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            for (var n = 1; n <= ScaleLayout.Stores; n++)
            {
                if (await IsSetAsync(n, "etcd_server_is_leader", cancellationToken)) return n;
            }

            await Task.Delay(Poll, cancellationToken);
        }
    }

    /// <summary>Kills the leader of the store with SIGKILL, and starts it again after ten seconds.</summary>
    /// <param name="report">Called when the leader has been killed, and each time more is known.</param>
    public async Task KillLeaderAsync(Func<double> seconds, Action<LeaderKill> report, CancellationToken cancellationToken)
    {
        var leader = await LeaderAsync(cancellationToken);
        var kill = new LeaderKill(seconds(), layout.Store(leader).Component);
        await KillAsync(layout.Store(leader).Name);
        report(kill);
        await LeaderAsync(cancellationToken);
        report(kill = kill with { SecondsWithoutLeader = seconds() - kill.At });
        await Task.Delay(Downtime, cancellationToken);
        Start(layout.Store(leader));
        while (!await IsSetAsync(leader, "etcd_server_has_leader", cancellationToken)) await Task.Delay(Poll, cancellationToken);
        report(kill with { HasRejoined = true });
    }

    /// <summary>The established connections of the API server's port, as the kernel lists them.</summary>
    public int CountConnections()
    {
        const string Established = "01";
        var port = string.Create(CultureInfo.InvariantCulture, $":{layout.ApiPort:X4}");
        return File.ReadLines("/proc/net/tcp").Select(line => line.Split(' ', 5, StringSplitOptions.RemoveEmptyEntries))
            .Count(fields => fields[1].EndsWith(port, StringComparison.Ordinal) && fields[3] == Established);
    }

    /// <summary>How often the scheduler and the controller manager have stopped leading. The originals exit instead.</summary>
    public int CountLostLeases() => new[] { layout.Scheduler(), layout.ControllerManager() }
        .Select(launch => LogOf(launch, logs)).Where(File.Exists).SelectMany(File.ReadLines)
        .Count(line => line.Contains("is no longer the leader", StringComparison.Ordinal));

    public async ValueTask DisposeAsync()
    {
        await Task.WhenAll(_running.Keys.Select(KillAsync));
        _http.Dispose();
    }

    private static string LogOf(Launch launch, string logs) => Path.Combine(logs, launch.Name + ".log");

    private async Task KillAsync(string name)
    {
        if (!_running.TryRemove(name, out var process)) return;
        process.Kill();
        await process.WaitForExitAsync();
        process.Dispose();
    }

    private async Task<bool> IsSetAsync(int member, string metric, CancellationToken cancellationToken)
    {
        try
        {
            return new MetricsText(await _http.GetStringAsync(layout.StoreMetrics(member) + "/metrics", cancellationToken)).Sum(metric) > 0;
        }
        catch (Exception e) when (e is HttpRequestException or OperationCanceledException && !cancellationToken.IsCancellationRequested)
        {
            return false;
        }
    }
}
