using MiniKube.Machinery.Limits;
using MiniKube.Node.Kubelet.Images;

namespace MiniKube.Node.Kubelet.Protections.Turns;

/// <summary>Limits concurrent pulls. Each namespace has a slot of its own, so that registries that never respond do not hold up the
/// pods of other tenants. Its other pulls need a shared slot. Thread-safe.</summary>
public sealed class PullSlots : IPullSlots
{
    private const int PerNamespace = 3, Shared = 6;

    public static readonly Limit Pulls = new("image-pulls", PerNamespace, "pulls")
    {
        IsForTenants = true,
        Rule = "The images of one namespace that a node pulls at the same time. Each namespace has one slot of its own, and all share 6 "
            + "more. The others wait, and the namespace with the fewest pulls goes first.",
        InKubernetes = "One pull at a time by default, for the whole node.",
    };
    private readonly Lock _gate = new();
    private readonly List<Slot> _waiting = [], _running = [];

    public WaitEvents? Waits { get; init; }

    public async Task<IDisposable> EnterAsync(Pod pod, CancellationToken cancellationToken)
    {
        using var wait = Waits?.Begin(pod, Pulls);
        return await EnterAsync(pod.Namespace, cancellationToken);
    }

    /// <returns>Frees the slot when disposed.</returns>
    public async Task<IDisposable> EnterAsync(string ns, CancellationToken cancellationToken)
    {
        var slot = new Slot(this, ns);
        lock (_gate)
        {
            _waiting.Add(slot);
            Grant();
            if (!slot.Granted.Task.IsCompleted) Pulls.Touched();
        }
        try
        {
            await slot.Granted.Task.WaitAsync(cancellationToken);
            return slot;
        }
        catch
        {
            slot.Dispose();
            throw;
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
        while (_waiting.MinBy(Held) is { } next)
        {
            var sharedInUse = _running.Count - _running.DistinctBy(s => s.Namespace).Count();
            if (Held(next) >= (sharedInUse < Shared ? PerNamespace : 1)) return;
            _waiting.Remove(next);
            _running.Add(next);
            next.Granted.SetResult();
        }
    }

    private sealed class Slot(PullSlots slots, string ns) : IDisposable
    {
        public string Namespace => ns;

        public TaskCompletionSource Granted { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public void Dispose() => slots.Leave(this);
    }
}
