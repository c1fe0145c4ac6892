namespace MiniKube.Twins.Tests.Kubelet.Cluster;

/// <summary>Performs an action once, when all parties have arrived.</summary>
internal sealed class Rendezvous
{
    private readonly TaskCompletionSource _allArrived = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private int _missing;

    public Rendezvous(int parties, Func<Task> action)
    {
        _missing = parties;
        Done = PerformAsync(action);
    }

    public Task Done { get; }

    public void Arrive()
    {
        if (Interlocked.Decrement(ref _missing) == 0) _allArrived.SetResult();
    }

    private async Task PerformAsync(Func<Task> action)
    {
        await _allArrived.Task;
        await action();
    }
}
