namespace MiniKube.Benchmarks.Scale.Load;

/// <summary>Kills the store's leader when half of the Deployments of a phase have been changed.</summary>
/// <param name="kill">Ends when the member has rejoined. Null if nothing is to be killed.</param>
internal sealed class HalfwayKill(Workload[] plan, Func<CancellationToken, Task>? kill)
{
    private Task _killing = Task.CompletedTask;

    public Func<Workload, CancellationToken, Task> Before(Func<Workload, CancellationToken, Task> change) => (workload, stop) =>
    {
        if (kill is not null && workload == plan[plan.Length / 2]) _killing = kill(stop);
        return change(workload, stop);
    };

    /// <exception cref="TimeoutException">The member has not rejoined after five minutes.</exception>
    public async Task WaitAsync(CancellationToken cancellationToken)
    {
        await Pace.UntilAsync(() => _killing.IsCompleted ? 1 : 0, 1, cancellationToken);
        await _killing;
    }
}
