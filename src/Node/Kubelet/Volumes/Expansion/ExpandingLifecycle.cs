using System.Collections.Concurrent;
using MiniKube.Machinery.Hosting.Loops;
using MiniKube.Node.Kubelet.Model;
using MiniKube.Node.Kubelet.Volumes.State;
using MiniKube.Node.Kubelet.Volumes.Types;

namespace MiniKube.Node.Kubelet.Volumes.Expansion;

/// <summary>Grows volumes when they are mounted, and while they are in use. It polls, because nodes may not watch claims.
/// Unlike Kubernetes, it lets a pod start with the old size if the expansion fails.</summary>
public sealed class ExpandingLifecycle(IVolumeLifecycle inner, VolumeRecords records, NodeExpander expander, TimeProvider time, ILogger log)
    : IVolumeLifecycle
{
    private static readonly TimeSpan Period = TimeSpan.FromSeconds(30);

    /// <summary>By device, so that a volume is not unmounted while it grows.</summary>
    private readonly KeyedLocks _locks = new();
    private readonly ConcurrentDictionary<(string PodUid, string Name), Use> _uses = new();

    public async Task<MountedVolume> SetUpAsync(VolumeContext context, CancellationToken cancellationToken)
    {
        var mounted = await inner.SetUpAsync(context, cancellationToken);
        if (mounted.Expand is null || records.Find(context.Pod.Uid, context.Source.Name) is not { } record) return mounted;
        var use = new Use(context.Pod, record, Amount.Units(context.Source.Persistent?.Spec?.Capacity, ExpansionPlan.Storage) ?? 0);
        if (_uses.TryAdd(use.Key, use)) await ExpandAsync(use, cancellationToken);
        return mounted;
    }

    public async Task TearDownAsync(VolumeRecord left, CancellationToken cancellationToken)
    {
        using (await _locks.EnterAsync(left.Device, cancellationToken)) _uses.TryRemove((left.PodUid, left.Name), out _);
        await inner.TearDownAsync(left, cancellationToken);
    }

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        using var timer = new PeriodicTimer(Period, time);
        while (await timer.WaitForNextTickAsync(cancellationToken)) await CheckAsync(cancellationToken);
    }

    /// <summary>Checks each device once, through a pod that can write to it if there is one.</summary>
    public Task CheckAsync(CancellationToken cancellationToken) => Task.WhenAll(_uses.Values
        .OrderBy(u => u.Record.Source.IsReadOnly).ThenByDescending(u => u.Bytes).DistinctBy(u => u.Record.Device)
        .Select(u => ExpandAsync(u, cancellationToken)));

    private async Task ExpandAsync(Use use, CancellationToken cancellationToken)
    {
        using var alone = await _locks.EnterAsync(use.Record.Device, cancellationToken);
        if (_uses.GetValueOrDefault(use.Key)?.Bytes is not { } bytes) return;
        try
        {
            _uses[use.Key] = use with { Bytes = await expander.ExpandAsync(use.Pod, use.Record, bytes, cancellationToken) };
        }
        catch (ObjectUnavailableException e)
        {
            log.PodRoundFailed(use.Pod.Key, $"checking the size of volume {use.Record.Name}: {e.Message}");
        }
    }

    /// <param name="Bytes">The last result of <see cref="NodeExpander.ExpandAsync"/>.</param>
    private sealed record Use(Pod Pod, VolumeRecord Record, long? Bytes)
    {
        public (string, string) Key => (Record.PodUid, Record.Name);
    }
}
