using MiniKube.Machinery.Limits;
using MiniKube.Node.Proxy.Services;
using MiniKube.Node.Proxy.Services.Protections;

namespace MiniKube.Node.Proxy.Protections;

/// <summary>Divides a large change of Service ports into several writes. Namespaces take turns in each, and so do the Services of a
/// namespace, so a small change waits only for the write that is under way. Not for concurrent use.</summary>
public sealed class ChangeBatches
{
    /// <summary>See <see cref="PortSize"/>. The last port of a batch may exceed it. A batch takes about 0.1 s of CPU time.</summary>
    public const int Size = 1000;

    private static readonly Limit WriteSize = new("service-changes-per-write", Size, "endpoints")
    {
        IsForTenants = true,
        Rule = "The size of the Service ports that the proxy changes in one write. The rest follows in further writes, in which "
            + "namespaces take turns.",
        InKubernetes = "All pending changes are written at once.",
    };

    /// <summary>The deferred ports, and the write that first deferred each.</summary>
    private Dictionary<ServicePortName, long> _waiting = [];
    private long _writes;

    private sealed record Change(ServicePortName Name, ServicePortState? Old, ServicePortState? New, long Since)
    {
        public long Size { get; } = Math.Max(PortSize.Of(Old), PortSize.Of(New));
    }

    /// <summary>Whether the last result of <see cref="Next"/> left changes for later.</summary>
    public bool HasMore => _waiting.Count > 0;

    /// <summary>The ports after the next write, ordered by name. Each is either as it was written or as it is wanted.</summary>
    public IReadOnlyList<ServicePortState> Next(IReadOnlyList<ServicePortState> written, IReadOnlyList<ServicePortState> wanted)
    {
        var ports = new Dictionary<ServicePortName, ServicePortState>(written.Count);
        foreach (var port in written) ports[port.Name] = port;
        var changes = Changes(ports, wanted);
        var ordered = InTurns(changes.GroupBy(c => c.Name.Namespace).Select(ns => InTurns(ns.GroupBy(c => c.Name.Name)))).ToList();
        var size = 0L;
        var taken = ordered.TakeWhile(c => (size += c.Size) - c.Size < Size).ToList();
        var later = ordered[taken.Count..];
        _waiting = later.ToDictionary(c => c.Name, c => c.Since);
        if (later.Count > 0) WriteSize.Touched();
        if (later.Count == 0 && changes.Count > 0) return wanted;

        foreach (var change in taken.Where(c => c.New is null).Concat(InTheWay(later, taken))) ports.Remove(change.Name);
        foreach (var change in taken.Where(c => c.New is not null)) ports[change.Name] = change.New!;
        return [.. ports.Values.OrderBy(p => p.Name)];
    }

    /// <summary>The oldest come first, so that all ports of a Service are reached however often it changes. Removals come after additions,
    /// so that a port that was renamed is served throughout.</summary>
    private List<Change> Changes(Dictionary<ServicePortName, ServicePortState> written, IReadOnlyList<ServicePortState> wanted)
    {
        _writes++;
        var names = new HashSet<ServicePortName>(wanted.Count);
        List<Change> changes =
            [.. wanted.Where(p => names.Add(p.Name) && !p.HasSameRules(written.GetValueOrDefault(p.Name))).Select(p => Of(p.Name, p))];
        changes.AddRange(written.Keys.Where(name => !names.Contains(name)).Select(name => Of(name, null)));
        return [.. changes.OrderBy(c => c.Since)];

        Change Of(ServicePortName name, ServicePortState? port) =>
            new(name, written.GetValueOrDefault(name), port, _waiting.GetValueOrDefault(name, _writes));
    }

    /// <summary>Interleaves the queues so that each gets an equal share of every batch.</summary>
    private static IEnumerable<Change> InTurns(IEnumerable<IEnumerable<Change>> queues) => queues
        .SelectMany(queue =>
        {
            var end = 0L;
            return queue.Select(change => (Change: change, Start: (end += change.Size) - change.Size));
        })
        .OrderBy(c => c.Start).ThenBy(c => c.Change.Since).ThenBy(c => c.Change.Size).Select(c => c.Change);

    /// <summary>Ports whose old rules are for an address that now belongs to another port. They must not get its traffic.</summary>
    private static IEnumerable<Change> InTheWay(List<Change> later, List<Change> taken)
    {
        var claimed = taken.SelectMany(c => c.New?.Entrances ?? []).ToHashSet();
        return later.Where(c => c.Old is { } old && old.Entrances.Where(claimed.Contains).Except(c.New?.Entrances ?? []).Any());
    }
}
