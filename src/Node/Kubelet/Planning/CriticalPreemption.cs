namespace MiniKube.Node.Kubelet.Planning;

/// <summary>Chooses the pods that make room for a critical pod which was bound to a full node. Pure.</summary>
internal static class CriticalPreemption
{
    /// <summary>Spares Guaranteed pods before Burstable ones, and those before BestEffort ones.</summary>
    /// <returns>Empty if the pod fits, or would not fit even without all pods that it may preempt.</returns>
    public static IReadOnlyList<Pod> Victims(Pod pod, IReadOnlyCollection<Pod> others, IEnumerable<Shortage> shortages)
    {
        var missing = Amounts(shortages);
        var candidates = others.Where(other => MayPreempt(pod, other)).ToList();
        if (Without(missing, candidates).Count > 0) return [];

        var byClass = candidates.ToLookup(QosClass.Of);
        var (bestEffort, burstable) = (byClass[QosClass.BestEffort], byClass[QosClass.Burstable]);
        var ofGuaranteed = Closest(byClass[QosClass.Guaranteed], Without(missing, [.. bestEffort, .. burstable]));
        var ofBurstable = Closest(burstable, Without(missing, [.. bestEffort, .. ofGuaranteed]));
        var ofBestEffort = Closest(bestEffort, Without(missing, [.. ofBurstable, .. ofGuaranteed]));
        return [.. ofBestEffort, .. ofBurstable, .. ofGuaranteed];
    }

    /// <summary>What the pod would still lack without all pods that it may preempt.</summary>
    public static IReadOnlyDictionary<string, decimal> StillMissing(Pod pod, IEnumerable<Pod> others, IEnumerable<Shortage> shortages) =>
        Without(Amounts(shortages), [.. others.Where(other => MayPreempt(pod, other))]);

    private static Dictionary<string, decimal> Amounts(IEnumerable<Shortage> shortages) =>
        shortages.ToDictionary(s => s.Name, s => (decimal)s.Requested + s.Used - s.Capacity);

    private static bool MayPreempt(Pod pod, Pod other) => !PodAdmission.IsCritical(other) || pod.Spec?.Priority > other.Spec?.Priority;

    /// <summary>Repeatedly takes the pod that leaves the least missing, and among equal ones the smallest.</summary>
    private static List<Pod> Closest(IEnumerable<Pod> pods, Dictionary<string, decimal> missing)
    {
        List<Pod> left = [.. pods], taken = [];
        while (missing.Count > 0)
        {
            var best = left.MinBy(p => (Distance(missing, p), PodAdmission.RequestOf(p, "memory"), PodAdmission.RequestOf(p, "cpu")))!;
            left.RemoveAll(p => ReferenceEquals(p, best));
            taken.Add(best);
            missing = Without(missing, [best]);
        }
        return taken;
    }

    private static double Distance(Dictionary<string, decimal> missing, Pod pod) =>
        Without(missing, [pod]).Sum(rest => Math.Pow((double)(rest.Value / missing[rest.Key]), 2));

    /// <summary>What is still missing when the pods have gone.</summary>
    private static Dictionary<string, decimal> Without(Dictionary<string, decimal> missing, IReadOnlyList<Pod> gone) => missing
        .Select(r => KeyValuePair.Create(r.Key, r.Value - gone.Sum(pod => (decimal)PodAdmission.RequestOf(pod, r.Key))))
        .Where(r => r.Value > 0)
        .ToDictionary();
}
