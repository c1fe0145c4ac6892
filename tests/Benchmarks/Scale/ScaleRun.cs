using MiniKube.Benchmarks.Scale.Measuring;
using MiniKube.Benchmarks.Scale.Processes;
using MiniKube.Benchmarks.Scale.Results;
using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Lifecycle;

namespace MiniKube.Benchmarks.Scale;

/// <summary>Starts the control plane of one side, runs the test on it, and removes it. However it ends, the result has what was measured.
/// </summary>
/// <param name="logs">An existing folder for the output of the processes.</param>
/// <param name="sampled">Called after each sample.</param>
internal sealed class ScaleRun(ScaleOptions options, Side side, RunResult result, string logs, Action<Sample> sampled) : IDisposable
{
    /// <summary>The stores and the API server of a saved cluster first read all its objects, which takes minutes at full size.</summary>
    private readonly TimeSpan _maxStart = TimeSpan.FromMinutes(result.IsLoaded ? 20 : 3);

    private readonly CancellationTokenSource _stop = new();
    private readonly TaskCompletionSource<string?> _ending = new();

    /// <summary>Ends the run. Only the first reason counts.</summary>
    /// <param name="reason">Null if the test is complete.</param>
    public void End(string? reason)
    {
        if (_ending.TrySetResult(reason)) _stop.Cancel();
    }

    /// <summary>What has become of the cluster, in a sentence; null without <c>--save</c>.</summary>
    public string? Saving { get; private set; } = options.Save.Length > 0 ? "The cluster is not saved, because it was not filled." : null;

    public async Task RunAsync()
    {
        // A cluster is saved by renaming its folder.
        var parent = Path.GetFullPath(options.Save.Length > 0 ? options.Save : options.Output);
        var paths = new ClusterPaths(Path.Combine(parent, $"data-{Guid.NewGuid():N}")) { Binaries = options.Bundle };
        var isKept = false;
        result.Ending = "its results were last written before its end";
        await GuardAsync(async stop =>
        {
            var ports = result.IsLoaded ? SavedCluster.Read(options.Load, side.Key).Ports : null;
            var layout = new ScaleLayout(side, paths, options.Nodes, ports);
            if (result.IsLoaded) SavedCluster.CopyTo(paths, options.Load, side.Key);
            layout.WriteCredentials();
            RunningProcesses.DeleteLogs(layout, logs);
            await MeasureAsync(layout, stop);
            isKept = options.Save.Length > 0 && result.Stages is [{ IsComplete: true }, ..];
            if (isKept) Saving = Save(new SavedCluster(options.Nodes, options.Pods, layout.Ports), paths, parent);
        });
        result.Ending = await _ending.Task;
        if (!isKept && Directory.Exists(paths.Root)) StateFolder.Delete(paths);
    }

    public void Dispose() => _stop.Dispose();

    private string Save(SavedCluster cluster, ClusterPaths paths, string folder)
    {
        try
        {
            cluster.Write(paths, folder, side.Key);
            return $"The cluster is saved. To begin with it, use --load {Installation.Quote(options.Save)}";
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return $"The cluster cannot be saved, and its data remains in {paths.Root}: {e.Message}";
        }
    }

    private async Task MeasureAsync(ScaleLayout layout, CancellationToken stop)
    {
        await using var plane = new RunningProcesses(layout, logs, End);
        await using var observers = new Observers(layout.AdminKubeconfig);
        await StartAsync(layout, plane, observers, stop);
        await using var limit = new Timer(_ => End("the time limit was reached"), null, options.TimeLimit, Timeout.InfiniteTimeSpan);
        using var recorder = new Recorder(result, observers, plane, sampled);
        await Task.WhenAll(
            GuardAsync(plane.Usage.RunAsync), GuardAsync(observers.WatchAsync), GuardAsync(observers.ProbeAsync),
            GuardAsync(recorder.RunAsync), GuardAsync(token => observers.KeepListingAsync(ScaleTest.FirstNamespace, token)),
            GuardAsync(async token =>
            {
                await new ScaleTest(options, layout, plane, observers, recorder, result).RunAsync(token);
                End(null);
            }));
        recorder.Finish();
        result.LostLeases = plane.CountLostLeases();
    }

    /// <summary>The controllers are working when the namespace <c>default</c> has its service account. Those of a saved
    /// cluster start later, when its nodes are back.</summary>
    private async Task StartAsync(ScaleLayout layout, RunningProcesses plane, Observers observers, CancellationToken stop)
    {
        await using var limit = new Timer(_ => End("the control plane did not become ready"), null, _maxStart, Timeout.InfiniteTimeSpan);
        for (var n = 1; n <= ScaleLayout.Stores; n++) plane.Start(layout.Store(n));
        await plane.LeaderAsync(stop);
        plane.Start(layout.ApiServer());
        await ServedAsync("/readyz");
        plane.Start(layout.Scheduler());
        if (!result.IsLoaded) plane.Start(layout.ControllerManager());
        await ServedAsync("/api/v1/namespaces/default/serviceaccounts/default");
        await observers.CreateProbesAsync(stop);
        plane.Usage.Follow("driver", Environment.ProcessId);

        async Task ServedAsync(string path)
        {
            while (await observers.ReadAsync(path, stop) is null) await Task.Delay(200, stop);
        }
    }

    /// <summary>Any error ends the run instead of the program, which would lose the verdict and leave the processes running.</summary>
    private async Task GuardAsync(Func<CancellationToken, Task> work)
    {
        try
        {
            await work(_stop.Token);
        }
        catch (Exception e)
        {
            End(e.Message);
        }
    }
}
