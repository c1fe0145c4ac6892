using MiniKube.Machinery.Hosting.Loops;

namespace MiniKube.Node.Kubelet.Volumes;

/// <summary>Gives the volumes of a namespace one thread at a time. Most volumes are set up and removed with blocking system calls, so
/// pods with many of them would occupy all threads of the kubelet.</summary>
internal sealed class VolumeTurns(TimeProvider time)
{
    /// <summary>Work that takes longer, such as removing a large folder, continues but makes room for the next volume.</summary>
    private static readonly TimeSpan LongestTurn = TimeSpan.FromSeconds(5);

    private readonly KeyedLocks _ofNamespace = new();

    /// <summary>The turn ends as soon as the work awaits something, such as a driver or the API server.</summary>
    public async Task<T> RunAsync<T>(string ns, Func<Task<T>> work, CancellationToken cancellationToken)
    {
        Task<Task<T>> started;
        using (await _ofNamespace.EnterAsync(ns, cancellationToken))
        {
            started = Task.Factory.StartNew(work, cancellationToken, TaskCreationOptions.PreferFairness, TaskScheduler.Default);
            Task turn = started.WaitAsync(LongestTurn, time, cancellationToken);
            await turn.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
        return await started.Unwrap();
    }
}
