using MiniKube.Machinery.Limits;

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

    public static readonly Limit Sandboxes = new("sandbox-starts", 2, "sandboxes")
    {
        IsForTenants = true,
        Amount = "as many as the node has CPUs, and at least 2",
        Rule = "The sandboxes of one namespace that a node starts at the same time. All namespaces together get three times as many. The "
            + "others wait. A start that takes over 10 seconds stops counting.",
        InKubernetes = "No limit.",
    };

    public static readonly Limit Containers = new("container-starts", 2, "containers")
    {
        IsForTenants = true,
        Amount = "as many as the node has CPUs, and at least 2",
        Rule = "The containers of one namespace that a node starts at the same time. All namespaces together get three times as many. "
            + "The others wait. A start that takes over 10 seconds stops counting.",
        InKubernetes = "No limit.",
    };

    public static readonly Limit Commands = new("probe-command-starts", 2, "commands")
    {
        IsForTenants = true,
        Amount = "as many as the node has CPUs, and at least 2",
        Rule = "The commands of exec probes and hooks of one namespace that a node prepares at the same time. All namespaces together "
            + "get three times as many. The others wait. One that takes over a second stops counting.",
        InKubernetes = "No limit.",
    };

    public static readonly Limit SubPaths = new("subpath-container-starts", 8, "containers")
    {
        IsForTenants = true,
        Rule = "The containers with subPaths of one namespace that a node starts at the same time. The others wait. A start that takes "
            + "over 10 seconds stops counting.",
        InKubernetes = "No limit.",
    };

    private static readonly TimeSpan LongestCommandTurn = TimeSpan.FromSeconds(1);

    private readonly KeyedConcurrency _sandboxes = new(Sandboxes, width, inTotal: 3 * width);
    private readonly KeyedConcurrency _containers = new(Containers, width, inTotal: 3 * width);
    private readonly KeyedConcurrency _commands = new(Commands, width, inTotal: 3 * width);
    private readonly KeyedConcurrency _subPaths = new(SubPaths);

    public WaitEvents? Waits { get; init; }

    public async Task<string> SandboxAsync(Pod pod, Func<Task<string>> start, CancellationToken cancellationToken)
    {
        var id = "";
        await RunAsync(pod, _sandboxes, Sandboxes, async () => id = await start(), LongestTurn, cancellationToken);
        return id;
    }

    /// <summary>Containers do not wait behind sandboxes: a pod that has begun to start is finished first.</summary>
    public Task ContainerAsync(Pod pod, Func<Task> start, CancellationToken cancellationToken) =>
        RunAsync(pod, _containers, Containers, start, LongestTurn, cancellationToken);

    /// <summary>Queues a container before its subPaths are mounted, because mounted subPaths count toward a limit.</summary>
    /// <returns>Ends the turn when it is disposed. Null if the container has no subPaths.</returns>
    public async Task<IDisposable?> EnterSubPathsAsync(Pod pod, Container container, CancellationToken cancellationToken)
    {
        if (container.VolumeMounts?.Any(m => m is { SubPath.Length: > 0 } or { SubPathExpr.Length: > 0 }) != true) return null;
        using var wait = Waits?.Begin(pod, SubPaths);
        return new ExpiringTurn(await _subPaths.EnterAsync(pod.Namespace, cancellationToken), time);
    }

    /// <summary>Preparing a command takes several copies of its container's environment.</summary>
    public Task CommandAsync(Pod pod, Func<Task> prepare, CancellationToken cancellationToken) =>
        RunAsync(pod, _commands, Commands, prepare, LongestCommandTurn, cancellationToken);

    private async Task RunAsync(Pod pod, KeyedConcurrency turns, Limit limit, Func<Task> work, TimeSpan longestTurn,
        CancellationToken cancellationToken)
    {
        using var wait = Waits?.Begin(pod, limit);
        await turns.RunAsync(pod.Namespace, () =>
        {
            wait?.Dispose();
            return work();
        }, longestTurn, time, cancellationToken);
    }

    private sealed class ExpiringTurn(IDisposable turn, TimeProvider time) : IDisposable
    {
        private readonly ITimer _expiry = time.CreateTimer(_ => turn.Dispose(), null, LongestTurn, Timeout.InfiniteTimeSpan);

        public void Dispose()
        {
            _expiry.Dispose();
            turn.Dispose();
        }
    }
}
