using System.Collections.Immutable;

namespace MiniKube.ControlPlane.ControllerManager.Controllers.DaemonSets;

/// <summary>Delays the deletion, and so the replacement, of the failed pods of a DaemonSet on each node. The first deletion is immediate;
/// then the delay doubles from 1 second to 15 minutes. Immutable.</summary>
public sealed class FailedPodBackoff
{
    private static readonly TimeSpan FirstDelay = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan MaxDelay = TimeSpan.FromMinutes(15);
    private readonly ImmutableDictionary<string, (DateTimeOffset Since, TimeSpan Delay)> _nodes;

    private FailedPodBackoff(ImmutableDictionary<string, (DateTimeOffset, TimeSpan)> nodes) => _nodes = nodes;

    public static FailedPodBackoff None { get; } = new([]);

    /// <summary>The nodes that are in a back-off, each with its whole delay.</summary>
    public IReadOnlyDictionary<string, TimeSpan> At(DateTimeOffset now) =>
        _nodes.Where(n => now - n.Value.Since < n.Value.Delay).ToDictionary(n => n.Key, n => n.Value.Delay, StringComparer.Ordinal);

    /// <summary>The back-off after failed pods were deleted on these nodes. A node is forgotten after half an hour without that.</summary>
    public FailedPodBackoff After(IEnumerable<string> nodes, DateTimeOffset now)
    {
        var next = _nodes.RemoveRange(_nodes.Where(n => now - n.Value.Since > 2 * MaxDelay).Select(n => n.Key));
        foreach (var node in nodes)
        {
            var delay = next.TryGetValue(node, out var last) ? 2 * last.Delay : FirstDelay;
            next = next.SetItem(node, (now, delay < MaxDelay ? delay : MaxDelay));
        }

        return new FailedPodBackoff(next);
    }
}
