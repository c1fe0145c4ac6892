using MiniKube.Testing.Local;

namespace MiniKube.Testing.Exploring;

/// <summary>Starts instances of the operator in one cluster.</summary>
/// <param name="RunAsync">Takes a receiver of output, and ends when the instance has ended.</param>
/// <param name="Pod">Null unless the operator takes the place of a workload.</param>
internal sealed record Launcher(string User, Func<Action<string>, CancellationToken, Task> RunAsync, LocalPod? Pod = null)
    : IAsyncDisposable
{
    /// <summary>The running instance is this process or descends from it.</summary>
    public Func<int?> ProcessId { get; init; } = () => Pod?.ProcessId;

    public ValueTask DisposeAsync() => Pod?.DisposeAsync() ?? ValueTask.CompletedTask;
}
