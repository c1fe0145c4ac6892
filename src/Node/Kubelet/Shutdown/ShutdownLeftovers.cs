using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Client.Rest;
using MiniKube.Node.Kubelet.Model;
using MiniKube.Node.Kubelet.Pods;

namespace MiniKube.Node.Kubelet.Shutdown;

/// <summary>After the boot of a machine, deletes the pods that its shutdown has ended and that controllers have replaced. Kubernetes
/// keeps them until the cluster has 12,500 ended pods.</summary>
internal sealed class ShutdownLeftovers(KubeletPaths paths, PodManager pods, KubeClient client, TimeProvider time, ILogger log)
{
    private static readonly TimeSpan RetryPause = TimeSpan.FromSeconds(10);

    private string Marker => Path.Combine(paths.Root, "shut-down");

    /// <summary>Leaves the work to the next kubelet. If the disk is full, a later shutdown makes up for it.</summary>
    public void Expect()
    {
        try
        {
            File.WriteAllText(Marker, "");
        }
        catch (IOException e)
        {
            log.CheckpointUnwritable(Marker, e.Message);
        }
    }

    /// <param name="listed">Completes when the API server has sent the pods of the node.</param>
    public async Task RemoveAsync(Task listed, CancellationToken cancellationToken)
    {
        if (!File.Exists(Marker)) return;
        await listed.WaitAsync(cancellationToken);
        // The handlers of the list may still be running.
        do await Task.Delay(RetryPause, time, cancellationToken);
        while (!await TryDeleteAsync(pods.List().Where(ShutdownPlan.IsLeftover), cancellationToken));
        File.Delete(Marker);
    }

    private async Task<bool> TryDeleteAsync(IEnumerable<Pod> leftovers, CancellationToken cancellationToken)
    {
        var areGone = true;
        foreach (var pod in leftovers)
        {
            try
            {
                await client.Resource<Pod>().DeleteAsync(pod.Namespace, pod.Name,
                    new DeleteOptions { Preconditions = new Preconditions { Uid = pod.Uid } }, cancellationToken);
            }
            catch (StatusException e) when (e.IsNotFound || e.IsConflict)
            {
                // It was deleted, or replaced by another pod of the same name.
            }
            catch (Exception e) when (e is not OperationCanceledException || !cancellationToken.IsCancellationRequested)
            {
                log.PodRoundFailed(pod.Key, e.Message);
                areGone = false;
            }
        }
        return areGone;
    }
}
