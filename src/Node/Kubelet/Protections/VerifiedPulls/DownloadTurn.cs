using MiniKube.Machinery.Hosting.Loops;

namespace MiniKube.Node.Kubelet.Protections.VerifiedPulls;

/// <summary>Controls when a download may use the CPU. The downloads of a namespace take turns, because their CPU time is not charged
/// to any pod. A download has no turn while it waits for its registry or for containerd. Not thread-safe.</summary>
public sealed class DownloadTurn(KeyedLocks turns, string ns)
{
    private IDisposable? _held;

    /// <summary>Ends the current turn, if any, and waits for the next one. Always yields the thread.</summary>
    public async Task NextAsync(CancellationToken cancellationToken)
    {
        End();
        await Task.Yield();
        _held = await turns.EnterAsync(ns, cancellationToken);
    }

    public void End()
    {
        _held?.Dispose();
        _held = null;
    }
}
