using MiniKube.Machinery.Client.WorkQueues;
using MiniKube.Machinery.Client.WorkQueues.Orders;
using MiniKube.Machinery.Limits;

namespace MiniKube.ControlPlane.ControllerManager.Protections.GarbageCollection;

/// <summary>The queue of a worker for aggregated API groups. It stays bounded while their servers hang.</summary>
internal sealed class GroupQueue
{
    private const int ReservedPerNamespace = 1000;

    private static readonly Limit Handover = new("collector-handovers-per-group", 10_000, "objects")
    {
        IsForTenants = true,
        Rule = "The length of an aggregated API group's queue up to which other workers of the garbage collector hand objects over to it. "
            + "A namespace with fewer than 1,000 objects in it can add more, up to five times this. Others are tried again after a minute.",
        InKubernetes = "No limit. All groups share one queue.",
    };

    private readonly Func<string, string> _namespaceOf;
    private readonly KeysInTurns<string> _turns;

    public GroupQueue(Func<string, string> namespaceOf, TimeProvider time)
    {
        (_namespaceOf, _turns) = (namespaceOf, new KeysInTurns<string>(namespaceOf, time));
        Keys = new WorkQueue<string>(_turns, time);
    }

    public WorkQueue<string> Keys { get; }

    /// <returns>False if the queue is too long.</returns>
    public bool TryHandOver(string key)
    {
        var fits = Keys.Count < (_turns.CountOf(_namespaceOf(key)) < ReservedPerNamespace ? 5 * Handover.Max : Handover.Max);
        if (fits) Keys.Add(key);
        else Handover.Touched();
        return fits;
    }
}
