using MiniKube.Node.Kubelet.Pods;
using MiniKube.Node.Kubelet.Status;
using MiniKube.Node.Kubelet.Volumes;
using MiniKube.Node.Kubelet.Volumes.Claims;

namespace MiniKube.Node.Kubelet.Eviction;

/// <summary>Ends the pods that have written more to a local volume than its claim requests. The volume is a folder on the disk of the node, so
/// nothing else keeps them from filling it. Until the claim is expanded, no other pod gets the volume.</summary>
public sealed class OverfullVolumes(PodManager pods, VolumeManager volumes, IStorageObjects objects)
{
    /// <exception cref="IOException">A volume cannot be measured.</exception>
    public async Task EvictAsync(CancellationToken cancellationToken)
    {
        foreach (var users in volumes.LimitedFolders().GroupBy(r => r.Source.SpecName, StringComparer.Ordinal))
        {
            var source = users.First().Source;
            var used = DiskUsage.Of(source.Persistent!.Spec!.Local!.Path, cancellationToken).Bytes;
            if (used <= source.FolderLimit || used <= await LimitAsync(source, cancellationToken)) continue;
            var failure = new PodFailure(PodFailure.Evicted, $"Usage of volume \"{source.SpecName}\" exceeds the size of its claim. ");
            foreach (var pod in pods.List().Where(p => !p.IsTerminal && users.Any(u => u.PodUid == p.Uid))) pods.Evict(pod, failure);
        }
    }

    /// <summary>The claim may have been expanded since the volume was mounted.</summary>
    private async Task<long> LimitAsync(ResolvedVolume source, CancellationToken cancellationToken)
    {
        try
        {
            var now = await objects.FindAsync<PersistentVolume>(null, source.SpecName, cancellationToken);
            return new ResolvedVolume(source.Volume, now).FolderLimit ?? long.MaxValue;
        }
        catch (ObjectUnavailableException)
        {
            return long.MaxValue;
        }
    }
}
