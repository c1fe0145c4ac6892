namespace MiniKube.Node.Agent.Reporting;

/// <summary>A machine has one address for a probe, so tests that run at the same time share it. It exists while any of them runs.</summary>
internal sealed class SharedProbe : IDisposable
{
    private readonly SemaphoreSlim _turn = new(1);
    private PodProbe? _probe;
    private int _users;

    /// <summary>For those who have joined and not left.</summary>
    public PodProbe Current => _probe!;

    public async Task JoinAsync(Func<Task<PodProbe>> create, CancellationToken cancellationToken)
    {
        await _turn.WaitAsync(cancellationToken);
        try
        {
            _probe ??= await create();
            _users++;
        }
        finally
        {
            _turn.Release();
        }
    }

    public async Task LeaveAsync()
    {
        await _turn.WaitAsync();
        try
        {
            if (--_users > 0) return;
            await using var last = _probe;
            _probe = null;
        }
        finally
        {
            _turn.Release();
        }
    }

    public void Dispose() => _turn.Dispose();
}
