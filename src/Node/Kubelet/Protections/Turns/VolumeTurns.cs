using MiniKube.Machinery.Limits;
using MiniKube.Node.Kubelet.Volumes;
using MiniKube.Node.Kubelet.Volumes.State;
using MiniKube.Node.Kubelet.Volumes.Types;

namespace MiniKube.Node.Kubelet.Protections.Turns;

/// <summary>Limits concurrent volume operations per namespace. Most volumes are set up and removed with blocking system calls, so
/// pods with many of them would occupy all threads of the kubelet.</summary>
public sealed class VolumeTurns(IVolumeLifecycle inner, TimeProvider time) : IVolumeLifecycle
{
    public static readonly Limit Operations = new("volume-operations", 1, "volumes")
    {
        IsForTenants = true,
        Amount = "1 volume",
        Rule = "The volumes of one namespace that a node sets up or removes at the same time. The others wait. One that waits for its "
            + "driver or the API server, or takes over 5 seconds, stops counting.",
        InKubernetes = "No limit.",
    };

    /// <summary>Work that takes longer, such as removing a large folder, continues but makes room for the next volume.</summary>
    private static readonly TimeSpan LongestTurn = TimeSpan.FromSeconds(5);

    private readonly KeyedConcurrency _ofNamespace = new(Operations);

    public WaitEvents? Waits { get; init; }

    public async Task<MountedVolume> SetUpAsync(VolumeContext context, CancellationToken cancellationToken)
    {
        using var wait = Waits?.Begin(context.Pod, Operations);
        return await await BeginAsync(context.Pod.Namespace, () =>
        {
            wait?.Dispose();
            return inner.SetUpAsync(context, cancellationToken);
        }, cancellationToken);
    }

    public async Task TearDownAsync(VolumeRecord left, CancellationToken cancellationToken) =>
        await await BeginAsync(left.Namespace, () => inner.TearDownAsync(left, cancellationToken), cancellationToken);

    /// <summary>The turn ends as soon as the work awaits something, such as a driver or the API server.</summary>
    private async Task<TTask> BeginAsync<TTask>(string ns, Func<TTask> work, CancellationToken cancellationToken)
        where TTask : Task
    {
        var begin = new Task<TTask>(work, TaskCreationOptions.PreferFairness);
        await _ofNamespace.RunAsync(ns, () =>
        {
            cancellationToken.ThrowIfCancellationRequested();
            begin.Start(TaskScheduler.Default);
            return begin;
        }, LongestTurn, time, cancellationToken);
        return await begin;
    }
}
