using MiniKube.Machinery.Limits;

namespace MiniKube.Node.Kubelet.Protections.VerifiedPulls;

/// <summary>Controls when a download may use the CPU. The downloads of a namespace take turns, because their CPU time is not charged
/// to any pod. A download has no turn while it waits for its registry or for containerd. Not thread-safe.</summary>
public sealed class DownloadTurn(KeyedConcurrency turns, string ns)
{
    public static readonly Limit Threads = new("image-download-threads", Math.Max(1, Environment.ProcessorCount / 4), "threads")
    {
        IsForTenants = true,
        Amount = "one for every four CPUs, and at least one",
        Rule = "The threads that decompress and verify the layers of one namespace on a node, with --registry-config-dir. Other "
            + "downloads wait.",
        InKubernetes = "No limit.",
    };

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
