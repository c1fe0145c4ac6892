using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.ControlPlane.ControllerManager.Controllers.NodeLifecycle;

/// <summary>Computes the taints that follow from a node's conditions. Other taints are kept.</summary>
public static class NodeTaintPlan
{
    private static readonly (string Condition, string Status, string Key)[] ByCondition =
    [
        ("Ready", "False", Taints.NotReady),
        ("Ready", "Unknown", Taints.Unreachable),
        ("MemoryPressure", "True", Taints.MemoryPressure),
        ("DiskPressure", "True", Taints.DiskPressure),
        ("PIDPressure", "True", Taints.PidPressure),
        ("NetworkUnavailable", "True", Taints.NetworkUnavailable),
    ];

    private static readonly HashSet<string> Managed = [.. ByCondition.Select(c => c.Key), Taints.Unschedulable];

    /// <summary>All taints that the node should have.</summary>
    /// <param name="evict">Whether pods are evicted from a node that is not ready. If false, there is no NoExecute taint.</param>
    public static IReadOnlyList<Taint> For(Node node, bool evict, DateTimeOffset now)
    {
        var wanted = new List<Taint>();
        foreach (var (condition, status, key) in ByCondition)
        {
            if ((node.Status?.Conditions?.FirstOrDefault(c => c.Type == condition)?.Status ?? "") == status)
                wanted.Add(new Taint { Key = key, Effect = Taints.NoSchedule, TimeAdded = now });
        }
        if (node.Spec?.Unschedulable == true)
            wanted.Add(new Taint { Key = Taints.Unschedulable, Effect = Taints.NoSchedule, TimeAdded = now });
        if (evict && wanted.FirstOrDefault(t => t.Key is Taints.NotReady or Taints.Unreachable) is { } reason)
            wanted.Add(reason with { Effect = Taints.NoExecute });
        var present = node.Spec?.Taints ?? [];
        var kept = present.Where(t => !IsManaged(t) || wanted.Any(w => Same(w, t)));
        return [.. kept, .. wanted.Where(w => !present.Any(t => Same(w, t)))];
    }

    public static bool SameAs(this IReadOnlyList<Taint> a, IReadOnlyList<Taint>? b) =>
        a.Count == (b?.Count ?? 0) && a.All(t => b!.Any(o => Same(t, o)));

    public static bool HasNoExecute(Node node) =>
        node.Spec?.Taints?.Any(t => t.Effect == Taints.NoExecute && t.Key is Taints.NotReady or Taints.Unreachable) == true;

    private static bool IsManaged(Taint taint) => taint.Effect switch
    {
        Taints.NoSchedule => Managed.Contains(taint.Key),
        Taints.NoExecute => taint.Key is Taints.NotReady or Taints.Unreachable,
        _ => false,
    };

    private static bool Same(Taint a, Taint b) => a.Key == b.Key && a.Effect == b.Effect;
}
