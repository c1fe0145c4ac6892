namespace MiniKube.Node.Kubelet.Runtime;

/// <summary>What happened to a container or sandbox process.</summary>
public enum RuntimeEventKind
{
    /// <summary>From here on no event is missed. What was before it has to be listed.</summary>
    Subscribed,
    Started,
    Exited,
    OutOfMemory,
}

/// <param name="ContainerId">Of a container or of a sandbox; empty for <see cref="RuntimeEventKind.Subscribed"/>.</param>
public sealed record RuntimeEvent(RuntimeEventKind Kind, string ContainerId);

/// <summary>Reports changes as they happen. A stream begins with <see cref="RuntimeEventKind.Subscribed"/> and ends with an exception when
/// the runtime goes away.</summary>
public interface IRuntimeEvents
{
    /// <exception cref="RuntimeException">The runtime is away or has no such stream.</exception>
    IAsyncEnumerable<RuntimeEvent> SubscribeAsync(CancellationToken cancellationToken);
}
