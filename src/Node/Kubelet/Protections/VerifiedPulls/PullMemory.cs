using System.Collections.Concurrent;
using MiniKube.Machinery.Limits;

namespace MiniKube.Node.Kubelet.Protections.VerifiedPulls;

/// <summary>Limits the memory of all pulls of a node. Above the limit, the pulls of namespaces that use more than an equal share fail.
/// No pull waits for memory, because a slow registry could then block other tenants. Thread-safe.</summary>
public sealed class PullMemory(long limit = PullMemory.MaxBytes)
{
    public const long MaxBytes = 1L << 30;

    public static readonly Limit Memory = new("image-pull-memory", MaxBytes, "bytes")
    {
        IsForTenants = true,
        Rule = "The estimated memory for decompressing and unpacking the layers that a node pulls, with --registry-config-dir. Above it, "
            + "the pulls of namespaces that use more than an equal share fail, and are retried after a back-off.",
        InKubernetes = "No limit.",
    };

    private readonly ConcurrentDictionary<LayerCheck, string> _layers = new();

    /// <summary>Charges a layer's memory to its owner while the operation runs.</summary>
    public async Task CountAsync(string owner, Func<LayerCheck, Task> work)
    {
        var layer = new LayerCheck();
        _layers[layer] = owner;
        try
        {
            await work(layer);
        }
        finally
        {
            _layers.TryRemove(layer, out _);
        }
    }

    /// <exception cref="IOException">The namespace must stop its pull.</exception>
    public void Require(string owner)
    {
        var usage = _layers.AggregateBy(l => l.Value, 0L, (sum, l) => sum + l.Key.Memory).ToDictionary();
        if (usage.Values.Sum() > limit && usage.GetValueOrDefault(owner) > limit / usage.Count)
            throw new IOException(Memory.Refuse("the namespace's pulls exceed its share of the node's memory"));
    }
}
