using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Cluster.Layout;
using MiniKube.Machinery.Cluster.Model;
using MiniKube.Machinery.Cluster.Processes;
using MiniKube.Machinery.Cluster.Simulated;
using MiniKube.Machinery.Cluster.Status;
using MiniKube.Machinery.Hosting.Tls;

namespace MiniKube.Machinery.Cluster.Kinds.Simulated;

/// <summary>Starts and stops a simulated cluster. It changes nothing outside the state folder. A start does only what is missing, and
/// restarts a process whose settings have changed.</summary>
internal sealed class SimulatedStarter(LocalCluster cluster, Progress progress, TimeProvider time)
{
    private const int Workers = 16;

    private static readonly TimeSpan FileInterval = TimeSpan.FromMilliseconds(10);
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan ProgressInterval = TimeSpan.FromSeconds(4);

    private readonly ClusterPaths _paths = cluster.Paths;
    private readonly ClusterSpec _spec = cluster.Spec;
    private long _progressShown = time.GetTimestamp();

    public async Task StartAsync(CancellationToken cancellationToken)
    {
        if (ClusterSpec.Load(_paths) is { } saved) await RemoveOutdatedAsync(saved, cancellationToken).ConfigureAwait(false);
        _paths.CreateFolders();
        _spec.Save(_paths);
        var host = cluster.Process(SimulatedLayout.Host);
        if (!host.IsRunning) SimulatedFolder.ClearReady(_paths);
        await StartAsync(host, IsHostReady, cancellationToken).ConfigureAwait(false);
        var nodes = progress.StepAsync("nodes", () => StartNodesAsync(cancellationToken), n => $"{n} simulated");
        await Task.WhenAll(nodes, StartConsoleAsync(cancellationToken)).ConfigureAwait(false);
    }

    public async Task StopAsync(CancellationToken cancellationToken)
    {
        foreach (var process in cluster.Processes.Reverse())
        {
            await progress.StepAsync(process.Name, () => process.StopAsync(cancellationToken), ran => ran ? "stopped" : "was not running")
                .ConfigureAwait(false);
            process.Forget();
        }
    }

    private async Task StartConsoleAsync(CancellationToken cancellationToken)
    {
        if (cluster.Processes.FirstOrDefault(p => p.Spec.Kind == ProcessKind.Console) is not { } console) return;
        // The console writes a new token when it listens.
        if (!console.IsRunning) PemFiles.WritePrivate(_paths.ConsoleToken, "");
        await StartAsync(console, _ => ConsoleProcess.Url(_spec, _paths) is not null, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>If it is not, prints every few seconds how far it has come.</summary>
    private bool IsHostReady(int pid)
    {
        if (SimulatedFolder.IsReady(_paths, pid)) return true;
        if (time.GetElapsedTime(_progressShown) < ProgressInterval) return false;
        _progressShown = time.GetTimestamp();
        if (SimulatedFolder.ReadProgress(_paths) is { } text) progress.Line("…", SimulatedLayout.Host, text);
        return false;
    }

    /// <summary>This comes before the new spec is saved, so that an interruption leaves nothing that contradicts it.</summary>
    private async Task RemoveOutdatedAsync(ClusterSpec saved, CancellationToken cancellationToken)
    {
        var before = saved.Simulation ?? throw new ClusterException($"{_paths.Root} has a cluster that is not simulated");
        var hasMoved = before.ApiPort != _spec.Simulation!.ApiPort;
        foreach (var process in cluster.With(saved).Processes)
        {
            var isOutdated = process.Spec.Kind == ProcessKind.Console
                ? hasMoved || saved.ConsolePort != _spec.ConsolePort
                : before != _spec.Simulation || saved.Nodes != _spec.Nodes || saved.MultiTenant != _spec.MultiTenant;
            if (isOutdated) await process.StopAsync(cancellationToken).ConfigureAwait(false);
        }

        // The host writes them again, with the new address.
        if (hasMoved) Array.ForEach(Directory.GetFiles(_paths.Conf, "*.conf"), File.Delete);
    }

    /// <param name="isReady">Gets the pid of the process.</param>
    private Task<bool> StartAsync(ClusterProcess process, Func<int, bool> isReady, CancellationToken cancellationToken) =>
        progress.StepAsync(process.Name, async () =>
        {
            process.Resume();
            var wasStarted = await process.StartAsync(cancellationToken).ConfigureAwait(false);
            var (begin, pid) = (time.GetTimestamp(), process.ReadRecord()!.Pid);
            while (process.Find()?.Pid == pid)
            {
                if (isReady(pid)) return wasStarted;
                await PauseAsync(FileInterval, begin, process.Name, cancellationToken).ConfigureAwait(false);
            }

            // It would be restarted, and fail again.
            var reason = LogTail.LastMessage(process.Spec.LogFile);
            await process.StopAsync(cancellationToken).ConfigureAwait(false);
            throw new ClusterException($"{process.Name} ended while it was starting: {reason}\nIts log is {process.Spec.LogFile}");
        }, wasStarted => wasStarted ? "started" : "already running");

    /// <summary>Starts the nodes that were killed, and returns the number of all.</summary>
    private async Task<int> StartNodesAsync(CancellationToken cancellationToken)
    {
        await using var client = cluster.ConnectPatiently();
        var (nodes, begin) = (new SimulatedNodes(client), time.GetTimestamp());
        var all = await nodes.ListAsync(cancellationToken).ConfigureAwait(false);
        var dead = all.Where(SimulatedNodes.IsDead).Select(n => n.Name).ToHashSet(StringComparer.Ordinal);
        var limits = new ParallelOptions { MaxDegreeOfParallelism = Workers, CancellationToken = cancellationToken };
        await Parallel.ForEachAsync(dead, limits, (name, stop) => new(nodes.SetDeadAsync(name, false, stop))).ConfigureAwait(false);
        while (all.FirstOrDefault(n => dead.Contains(n.Name) && !n.IsReady) is { } late)
        {
            await PauseAsync(PollInterval, begin, late.Name, cancellationToken).ConfigureAwait(false);
            all = await nodes.ListAsync(cancellationToken).ConfigureAwait(false);
        }

        return all.Count;
    }

    private Task PauseAsync(TimeSpan pause, long begin, string name, CancellationToken cancellationToken) =>
        time.GetElapsedTime(begin) < cluster.Timeout
            ? Task.Delay(pause, time, cancellationToken)
            : throw new ClusterException($"{name} is not ready after {cluster.Timeout.TotalSeconds:0}s; the logs are in {_paths.Logs}");
}
