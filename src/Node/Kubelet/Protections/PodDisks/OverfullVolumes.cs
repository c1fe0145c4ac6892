using System.Runtime.CompilerServices;
using MiniKube.Machinery.Limits;
using MiniKube.Node.Kubelet.Eviction;
using MiniKube.Node.Kubelet.Model;
using MiniKube.Node.Kubelet.Pods;
using MiniKube.Node.Kubelet.Protections.Turns;
using MiniKube.Node.Kubelet.Volumes;
using MiniKube.Node.Kubelet.Volumes.Claims;
using MiniKube.Node.Kubelet.Volumes.State;

namespace MiniKube.Node.Kubelet.Protections.PodDisks;

/// <summary>Ends the pods that have written more to a local volume than its claim requests. The volume is a folder on the disk of the node, so
/// nothing else keeps them from filling it. Until the claim is expanded, no other pod gets the volume.</summary>
public sealed class OverfullVolumes(PodManager pods, VolumeManager volumes, IStorageObjects objects, TimeProvider time, ILogger log)
    : IVolumeEvictions
{
    public static readonly Limit Size = new("local-volume-size", 0, "bytes")
    {
        IsForTenants = true,
        Amount = "the size of its claim",
        Rule = "What pods write to a local volume that is a folder, while less than a fifth of its disk and less than 20 GiB are free, "
            + "or less than 4/3 of an eviction threshold in percent. "
            + "Above it, its pods are evicted, and no other pod gets the volume until the claim is expanded.",
        InKubernetes = "The size of a local volume is not enforced.",
    };

    private readonly BackgroundWalks<StrongBox<long>> _walks = new(time, log);

    /// <param name="isDiskScarce">If false, no volume is measured, and earlier measurements are forgotten.</param>
    public async Task EvictAsync(bool isDiskScarce, CancellationToken cancellationToken)
    {
        var limited = (isDiskScarce ? volumes.LimitedFolders() : []).ToLookup(r => r.Source.SpecName, StringComparer.Ordinal);
        _walks.KeepOnly(limited.Select(users => users.Key));
        var sizes = await _walks.MeasureAsync([.. limited.Select(users => Walk(users.First()))], cancellationToken);
        foreach (var users in limited)
        {
            var (source, used) = (users.First().Source, sizes.GetValueOrDefault(users.Key)?.Value ?? 0);
            if (used <= source.FolderLimit || used <= await LimitAsync(source, cancellationToken)) continue;
            var failure = new PodFailure(PodFailure.Evicted,
                Size.Refuse($"Usage of volume \"{source.SpecName}\" exceeds the size of its claim."))
            {
                Signal = EvictionSignals.ClaimLimit,
            };
            foreach (var pod in pods.List().Where(p => !p.IsTerminal && users.Any(u => u.PodUid == p.Uid))) pods.Evict(pod, failure);
        }
    }

    private static (string, string, Func<CancellationToken, StrongBox<long>>) Walk(VolumeRecord user) =>
        (user.Namespace, user.Source.SpecName, token => new(DiskUsage.Of(user.Source.Persistent!.Spec!.Local!.Path, token).Bytes));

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
