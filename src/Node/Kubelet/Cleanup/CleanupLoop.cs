using MiniKube.Node.Kubelet.Containers;
using MiniKube.Node.Kubelet.Images;
using MiniKube.Node.Kubelet.Runtime;

namespace MiniKube.Node.Kubelet.Cleanup;

/// <summary>Once a minute: orphans, logs, unused images, and the access records of removed images.</summary>
internal sealed class CleanupLoop(
    OrphanCollector orphans, LogRotation logs, ContainerLogLinks links, ImageCleanup images, ImagePuller puller, Task podsKnown,
    TimeProvider time, ILogger log)
{
    private static readonly TimeSpan Period = TimeSpan.FromMinutes(1);

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            if (podsKnown.IsCompletedSuccessfully) await TryAsync(() => orphans.RunOnceAsync(cancellationToken));
            await TryAsync(() => logs.RunOnceAsync(cancellationToken));
            await TryAsync(() => links.RepairAsync(cancellationToken));
            await TryAsync(() => images.RunOnceAsync(cancellationToken));
            await TryAsync(() => puller.ForgetRemovedImagesAsync(cancellationToken));
            await Task.WhenAny(podsKnown.IsCompleted ? Task.Delay(Period, time, cancellationToken) : podsKnown,
                Task.Delay(Period, time, cancellationToken));
            cancellationToken.ThrowIfCancellationRequested();
        }
    }

    private async Task TryAsync(Func<Task> clean)
    {
        try
        {
            await clean();
        }
        catch (Exception e) when (e is RuntimeException or IOException or UnauthorizedAccessException)
        {
            log.CleanUpFailed(e.Message);
        }
    }
}
