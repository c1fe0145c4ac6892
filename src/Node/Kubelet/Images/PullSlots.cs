namespace MiniKube.Node.Kubelet.Images;

/// <summary>Limits concurrent pulls. Most slots are reserved for the first pull of each namespace, so that registries that never respond
/// do not hold up the pods of other tenants. Thread-safe.</summary>
public sealed class PullSlots(long nodeMemoryBytes, TimeProvider time)
{
    private const int PerNamespace = 3, Shared = 6, MinPerNode = 16;

    /// <summary>A malicious image can make its pull use several hundred megabytes.</summary>
    private const long MemoryPerSlot = 1L << 30;

    private static readonly TimeSpan Turn = TimeSpan.FromMinutes(1);
    private readonly long _perNode = Math.Max(MinPerNode, nodeMemoryBytes / MemoryPerSlot);
    private readonly Lock _gate = new();
    private readonly List<Slot> _waiting = [], _running = [];

    /// <param name="preempt">Called if the pull has to stop, to make room for another namespace. It must not block.</param>
    /// <returns>Frees the slot when disposed.</returns>
    public async Task<IDisposable> EnterAsync(string ns, Action preempt, CancellationToken cancellationToken)
    {
        var slot = new Slot(this, ns, preempt);
        lock (_gate)
        {
            _waiting.Add(slot);
            Grant();
        }
        try
        {
            await using var timer = time.CreateTimer(_ => MakeRoomFor(slot), null, Turn, Turn);
            await slot.Granted.Task.WaitAsync(cancellationToken);
            return slot;
        }
        catch
        {
            slot.Dispose();
            throw;
        }
    }

    /// <summary>Stops the newest pull that has had its turn. The older half is never stopped, so that large pulls can finish.</summary>
    private void MakeRoomFor(Slot slot)
    {
        lock (_gate)
        {
            var isFirstOfNamespace = _running.Concat(_waiting).FirstOrDefault(s => s.Namespace == slot.Namespace) == slot;
            if (!isFirstOfNamespace || _running.Contains(slot)) return;
            var newest = _running.Skip(_running.Count / 2)
                .LastOrDefault(s => s.Preempt is not null && time.GetElapsedTime(s.StartedAt) >= Turn);
            newest?.Preempt?.Invoke();
            newest?.Preempt = null;
        }
    }

    private void Leave(Slot slot)
    {
        lock (_gate)
        {
            _waiting.Remove(slot);
            _running.Remove(slot);
            Grant();
        }
    }

    /// <summary>The namespace with the fewest running pulls goes first.</summary>
    private void Grant()
    {
        int Held(Slot slot) => _running.Count(s => s.Namespace == slot.Namespace);
        while (_running.Count < _perNode && _waiting.MinBy(Held) is { } next)
        {
            var sharedInUse = _running.Count - _running.DistinctBy(s => s.Namespace).Count();
            if (Held(next) >= (sharedInUse < Shared ? PerNamespace : 1)) return;
            _waiting.Remove(next);
            _running.Add(next);
            next.StartedAt = time.GetTimestamp();
            next.Granted.SetResult();
        }
    }

    private sealed class Slot(PullSlots slots, string ns, Action preempt) : IDisposable
    {
        public string Namespace => ns;

        public long StartedAt { get; set; }

        /// <summary>Null once it has been called.</summary>
        public Action? Preempt { get; set; } = preempt;

        public TaskCompletionSource Granted { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public void Dispose() => slots.Leave(this);
    }
}
