using MiniKube.Machinery.Cluster.Faults;
using MiniKube.Machinery.Cluster.Images;
using MiniKube.Machinery.Cluster.Machine;
using MiniKube.Machinery.Cluster.Model;
using MiniKube.Machinery.Cluster.Processes;

namespace MiniKube.Machinery.Cluster.Lifecycle;

/// <summary>
/// Stops exactly what <see cref="ClusterStarter"/> started, clients first, and then removes whatever is left of it on the machine.
/// </summary>
internal sealed class ClusterStopper(LocalCluster cluster, PodRemover removePods, Progress progress)
{
    private static readonly TimeSpan Grace = TimeSpan.FromSeconds(8);

    public async Task StopProcessesAsync(CancellationToken cancellationToken)
    {
        // An interrupted wipe may have deleted it.
        Directory.CreateDirectory(cluster.Paths.Run);

        // Leaders release their Leases when they stop, and would wait for an API server that is gone.
        await StepAsync("components", IsApiClient, cancellationToken).ConfigureAwait(false);
        await Task.WhenAll(StopNodesAsync(cancellationToken), StopServersAsync(cancellationToken)).ConfigureAwait(false);
    }

    /// <param name="removeNetwork">Is not called if the network of the machine belongs to another cluster.</param>
    public async Task CleanUpAsync(Func<Task> removeNetwork, CancellationToken cancellationToken)
    {
        await cluster.Faults.HealAsync(null, cancellationToken).ConfigureAwait(false);
        await progress.StepAsync("leftovers", () => Task.FromResult(Leftovers.Clear(cluster.Paths)),
            cleared => cleared.ToString()).ConfigureAwait(false);
        if (ClusterOwner.FindOther(cluster.Paths) is null) await RemoveSharedAsync(removeNetwork, cancellationToken).ConfigureAwait(false);
        foreach (var process in cluster.Processes) process.Forget();
    }

    /// <summary>Removes what exists once per machine. If this cluster was already stopped, it may belong to another one by now.</summary>
    private static async Task RemoveSharedAsync(Func<Task> removeNetwork, CancellationToken cancellationToken)
    {
        await Leftovers.WaitForContainersAsync(cancellationToken).ConfigureAwait(false);
        await Leftovers.RemoveCgroupsAsync("/sys/fs/cgroup", cancellationToken).ConfigureAwait(false);
        await removeNetwork().ConfigureAwait(false);
        LocalMachine.Release();
    }

    private static bool IsApiClient(ProcessSpec process) => process.StaticPod is null
        && process.Kind is ProcessKind.Kubelet or ProcessKind.Proxy or ProcessKind.Agent or ProcessKind.Console
            or ProcessKind.Scheduler or ProcessKind.ControllerManager or ProcessKind.CloudControllerManager;

    /// <summary>Static pods end with the other pods of their node.</summary>
    private static bool EndsWithPods(ProcessSpec process) => process.Kind == ProcessKind.Containerd || process.StaticPod is not null;

    private async Task StopNodesAsync(CancellationToken cancellationToken)
    {
        await progress.StepAsync("pods", () => RemovePodsAsync(cancellationToken), n => $"{n} removed").ConfigureAwait(false);
        await StepAsync("runtimes", EndsWithPods, cancellationToken).ConfigureAwait(false);
    }

    private async Task StopServersAsync(CancellationToken cancellationToken)
    {
        await StepAsync("API", p => !EndsWithPods(p) && p.Kind != ProcessKind.Store, cancellationToken).ConfigureAwait(false);
        await StepAsync("store", p => !EndsWithPods(p), cancellationToken).ConfigureAwait(false);
    }

    private Task<int> StepAsync(string name, Func<ProcessSpec, bool> includes, CancellationToken cancellationToken) =>
        progress.StepAsync(name, async () =>
        {
            var stopped =
                await Task.WhenAll(cluster.Processes.Where(p => includes(p.Spec)).Select(p => p.StopAsync(Grace, cancellationToken)))
                    .ConfigureAwait(false);
            return stopped.Count(wasRunning => wasRunning);
        }, n => n == 0 ? null : $"{n} stopped");

    internal async Task<int> RemovePodsAsync(CancellationToken cancellationToken)
    {
        // While this cluster is stopped, another one, or another Kubernetes, may use the same runtime.
        if (cluster.Spec.ExternalRuntime is { } external && ClusterOwner.Is(cluster.Paths))
            return await removePods(external.Socket, cancellationToken).ConfigureAwait(false);
        var runtimes = cluster.Processes.Where(p => p.Spec.Kind == ProcessKind.Containerd && p.IsRunning);
        var removed =
            await Task.WhenAll(runtimes.Select(p => removePods(cluster.Paths.ContainerdSocket(p.Spec.Node), cancellationToken)))
                .ConfigureAwait(false);
        return removed.Sum();
    }
}
