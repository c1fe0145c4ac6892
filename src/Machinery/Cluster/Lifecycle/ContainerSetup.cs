using MiniKube.Machinery.Cluster.Model;
using MiniKube.Machinery.Cluster.Processes;

namespace MiniKube.Machinery.Cluster.Lifecycle;

/// <summary>What <c>mk up</c> does for a cluster in containers instead of installing packages and creating networks.</summary>
internal sealed class ContainerSetup(LocalCluster cluster, Progress progress, TimeProvider time)
{
    private static readonly TimeSpan HintDelay = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(250);

    /// <summary>Waits for the containers of the control plane. In a new cluster, also waits for the nodes. In an existing
    /// cluster, a node may be locked out, which is known only when the API responds.</summary>
    /// <exception cref="ClusterException">One of them is not running.</exception>
    public Task WaitAsync(bool isNew, CancellationToken cancellationToken) =>
        WaitForAsync([.. cluster.Containers.Where(c => isNew || cluster.NodeNumber(c.Name) == 0)], cancellationToken);

    /// <summary>Waits for the container of a node, and starts its containerd. Does nothing without containers.</summary>
    /// <exception cref="ClusterException">The container is not running, or containerd could not be started.</exception>
    public async Task StartRuntimeAsync(int node, CancellationToken cancellationToken)
    {
        var runtime = cluster.Processes.First(p => p.Spec.Kind == ProcessKind.Containerd && p.Spec.Node == node);
        if (runtime.Container is not { } container) return;
        await WaitForAsync([container], cancellationToken).ConfigureAwait(false);
        await runtime.StartAsync(cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Docker may still be starting the containers.</summary>
    private async Task WaitForAsync(List<ClusterContainer> containers, CancellationToken cancellationToken)
    {
        var (begin, isReported) = (time.GetTimestamp(), false);
        while (string.Join(", ", containers.Where(c => c.Pid is null).Select(c => c.Name)) is { Length: > 0 } missing)
        {
            var waited = time.GetElapsedTime(begin);
            if (waited > cluster.Timeout)
                throw new ClusterException($"containers are not running: {missing}; start them with `docker compose up -d`");
            if (waited > HintDelay && !isReported)
                progress.Line("…", "containers", $"waiting for `docker compose up` to start {missing}");
            isReported = waited > HintDelay;
            await Task.Delay(PollInterval, time, cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>Gives each node the spec, and links its folder and its logs into the state folder of the cluster, where they are without
    /// containers.</summary>
    public void LinkNodes()
    {
        for (var n = 1; n <= cluster.Spec.Nodes; n++)
        {
            var own = cluster.Paths.Of(ClusterNetwork.NodeName(n));
            Link(cluster.Paths.Node(n), own.Node(n));
            foreach (var process in cluster.Processes.Where(p => p.Spec.Node == n)) Link(process.Spec.LogFile, own.Log(process.Name));
            try
            {
                cluster.Spec.Save(own);
                Directory.CreateDirectory(own.Node(n));
            }
            catch (Exception e) when (ClusterContainer.IsVolumeError(e))
            {
                progress.Line("!", "containers", $"{ClusterNetwork.NodeName(n)} was not updated: {e.Message}");
            }
        }
    }

    private static void Link(string path, string target)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(path)!);
        if (!Path.Exists(path)) File.CreateSymbolicLink(path, target);
    }
}
