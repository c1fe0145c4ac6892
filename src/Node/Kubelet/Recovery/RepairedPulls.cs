using Grpc.Core;
using MiniKube.Node.Kubelet.Images;
using MiniKube.Node.Kubelet.Runtime;

namespace MiniKube.Node.Kubelet.Recovery;

/// <summary>Lets containerd pull, and removes what a power cut has left in its way. containerd trusts its records: it does not download
/// a blob or unpack a layer again if it has a record of it, even though the files are damaged. Thread-safe.</summary>
public sealed class RepairedPulls(IImagePulls inner, ImageRepair repair) : IImagePulls
{
    private const int MaxAttempts = 5;

    /// <summary>How containerd reports a name that it cannot resolve (before and since 2.1), an image for other processors, and a
    /// download that has failed.</summary>
    private static readonly string[] RegistryErrors =
        ["failed to resolve reference", "failed to resolve image", "no match for platform", "httpReadSeeker"];

    public Task<bool> IsRecordedAsync(Cri.Image image, CancellationToken cancellationToken) =>
        inner.IsRecordedAsync(image, cancellationToken);

    public Task<bool> EnsureIntactAsync(Cri.Image image, CancellationToken cancellationToken) =>
        repair.EnsureIntactAsync(image, cancellationToken);

    public async Task<Cri.Image> PullAsync(PullAttempt pull, CancellationToken cancellationToken)
    {
        try
        {
            if (await repair.LayersAsync(cancellationToken) is not { } layers) return await inner.PullAsync(pull, cancellationToken);
            layers.Blobs.RemoveInterruptedDownloads();
            var image = await PullAsync(pull, layers, cancellationToken);
            if (await repair.EnsureIntactAsync(image, cancellationToken)) return image;

            // A layer is damaged, and containerd has no archive to unpack it from.
            await repair.ReplaceDamagedLayerAsync(image, cancellationToken);
            await layers.Blobs.RemoveDamagedAsync(cancellationToken);
            image = await PullAsync(pull, layers, cancellationToken);
            if (await repair.EnsureIntactAsync(image, cancellationToken)) return image;
            throw new RuntimeException("DataLoss",
                $"a layer of image \"{pull.Name}\" is damaged on the node, and a running container or a loaded image still uses it");
        }
        catch (Exception e) when (e is RpcException or IOException or UnauthorizedAccessException)
        {
            cancellationToken.ThrowIfCancellationRequested();
            throw new RuntimeException("Unknown", $"failed to repair image \"{pull.Name}\": {e.Message}", e);
        }
    }

    /// <summary>Tries again for as long as each failure leads to a repair.</summary>
    private async Task<Cri.Image> PullAsync(PullAttempt pull, UnpackedLayers layers, CancellationToken cancellationToken)
    {
        for (var attempt = 1; ; attempt++)
        {
            try
            {
                return await inner.PullAsync(pull, cancellationToken);
            }
            catch (RuntimeException e) when (attempt < MaxAttempts && !IsCausedByRegistry(e))
            {
                if (!layers.RestoreFolderNamedIn(e.Message) && !await layers.Blobs.RemoveDamagedAsync(cancellationToken)) throw;
            }
        }
    }

    /// <summary>Checking the blobs takes time, so a wrong name, a wrong password or a stalled download must not cause it.</summary>
    internal static bool IsCausedByRegistry(RuntimeException error) =>
        error.Code is "DeadlineExceeded" or "Cancelled"
        || RegistryErrors.Any(text => error.Detail.Contains(text, StringComparison.Ordinal));
}
