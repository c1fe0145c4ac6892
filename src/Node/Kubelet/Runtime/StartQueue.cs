using MiniKube.Machinery.Hosting.Loops;

namespace MiniKube.Node.Kubelet.Runtime;

/// <summary>
/// Lets the runtime start only a few sandboxes and a few containers at a time. A hundred at once would share the CPUs until all of them
/// time out. One namespace gets only a part of the turns, so that no tenant can hold up the pods of another.
/// </summary>
/// <param name="width">How many sandboxes, and how many containers, one namespace can start at the same time.</param>
public sealed class StartQueue(int width, TimeProvider time)
{
    /// <summary>A start that takes longer goes on, but makes room for the next one.</summary>
    public static TimeSpan LongestTurn { get; } = TimeSpan.FromSeconds(10);

    private static readonly TimeSpan LongestCommandTurn = TimeSpan.FromSeconds(1);
    private readonly KeyedLocks _ofNamespace = new(width);
    private readonly KeyedLocks _ofNode = new(3 * width);

    public Task<string> SandboxAsync(Pod pod, Func<Task<string>> start, CancellationToken cancellationToken) =>
        BeginAsync("sandboxes", pod, start, LongestTurn, cancellationToken).Unwrap();

    /// <summary>Containers do not wait behind sandboxes: a pod that has begun to start is finished first.</summary>
    public Task ContainerAsync(Pod pod, Func<Task> start, CancellationToken cancellationToken) =>
        BeginAsync("containers", pod, start, LongestTurn, cancellationToken).Unwrap();

    /// <summary>Preparing a command takes several copies of its container's environment.</summary>
    public Task CommandAsync(Pod pod, Func<Task> prepare, CancellationToken cancellationToken) =>
        BeginAsync("commands", pod, prepare, LongestCommandTurn, cancellationToken).Unwrap();

    private async Task<T> BeginAsync<T>(string queue, Pod pod, Func<T> start, TimeSpan longest, CancellationToken cancellationToken)
        where T : Task
    {
        using var share = await _ofNamespace.EnterAsync($"{queue}/{pod.Namespace}", cancellationToken);
        using var turn = await _ofNode.EnterAsync(queue, cancellationToken);
        var started = start();
        await started.WaitAsync(longest, time, cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return started;
    }
}
