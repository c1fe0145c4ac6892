using MiniKube.Machinery.Hosting.Loops;

namespace MiniKube.Node.Kubelet.Protections.Turns;

/// <summary>Limits concurrent volume operations per namespace. Most volumes are set up and removed with blocking system calls, so
/// pods with many of them would occupy all threads of the kubelet.</summary>
internal sealed class VolumeTurns(TimeProvider time)
{
    /// <summary>Work that takes longer, such as removing a large folder, continues but makes room for the next volume.</summary>
    private static readonly TimeSpan LongestTurn = TimeSpan.FromSeconds(5);

    private readonly LimitedTurns _ofNamespace = new(atOnce: 1, LongestTurn, time);

    /// <summary>The turn ends as soon as the work awaits something, such as a driver or the API server.</summary>
    public async Task<T> RunAsync<T>(string ns, Func<Task<T>> work, CancellationToken cancellationToken)
    {
        var begin = new Task<Task<T>>(work, TaskCreationOptions.PreferFairness);
        await _ofNamespace.RunAsync(ns, () =>
        {
            cancellationToken.ThrowIfCancellationRequested();
            begin.Start(TaskScheduler.Default);
            return begin;
        }, cancellationToken);
        return await begin.Unwrap();
    }
}
