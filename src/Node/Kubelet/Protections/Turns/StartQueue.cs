using MiniKube.Machinery.Hosting.Loops;

namespace MiniKube.Node.Kubelet.Protections.Turns;

/// <summary>
/// Lets the runtime start only a few sandboxes and a few containers at a time. A hundred at once would share the CPUs until all of them
/// time out. One namespace gets only a part of the turns, so that no tenant can hold up the pods of another.
/// </summary>
/// <param name="width">How many sandboxes, and how many containers, one namespace can start at the same time.</param>
public sealed class StartQueue(int width, TimeProvider time)
{
    /// <summary>A start that takes longer goes on, but makes room for the next one.</summary>
    public static TimeSpan LongestTurn { get; } = TimeSpan.FromSeconds(10);

    private const int SubPathWidth = 8;
    private static readonly TimeSpan LongestCommandTurn = TimeSpan.FromSeconds(1);
    private readonly LimitedTurns _sandboxes = new(width, LongestTurn, time, inTotal: 3 * width);
    private readonly LimitedTurns _containers = new(width, LongestTurn, time, inTotal: 3 * width);
    private readonly LimitedTurns _commands = new(width, LongestCommandTurn, time, inTotal: 3 * width);
    private readonly LimitedTurns _subPaths = new(SubPathWidth, LongestTurn, time);

    public async Task<string> SandboxAsync(Pod pod, Func<Task<string>> start, CancellationToken cancellationToken)
    {
        var id = "";
        await _sandboxes.RunAsync(pod.Namespace, async () => id = await start(), cancellationToken);
        return id;
    }

    /// <summary>Containers do not wait behind sandboxes: a pod that has begun to start is finished first.</summary>
    public Task ContainerAsync(Pod pod, Func<Task> start, CancellationToken cancellationToken) =>
        _containers.RunAsync(pod.Namespace, start, cancellationToken);

    /// <summary>Queues a container before its subPaths are mounted, because mounted subPaths count toward a limit.</summary>
    public Task SubPathsAsync(Pod pod, Container container, Func<Task> mountAndStart, CancellationToken cancellationToken) =>
        container.VolumeMounts?.Any(m => m is { SubPath.Length: > 0 } or { SubPathExpr.Length: > 0 }) == true
            ? _subPaths.RunAsync(pod.Namespace, mountAndStart, cancellationToken)
            : mountAndStart();

    /// <summary>Preparing a command takes several copies of its container's environment.</summary>
    public Task CommandAsync(Pod pod, Func<Task> prepare, CancellationToken cancellationToken) =>
        _commands.RunAsync(pod.Namespace, prepare, cancellationToken);
}
