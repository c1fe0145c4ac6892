using System.IO.Enumeration;
using MiniKube.Machinery.Api.Catalogue;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Api.Types.Policy;
using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Simulated;

namespace MiniKube.Testing.Host.Rehearsing.Judging;

/// <summary>A number of pods that must be ready: of the workload, or of all that a budget selects.</summary>
internal sealed record Need(string Workload, int Pods, PodDisruptionBudget? Budget = null)
{
    /// <summary>Whether it is the majority that the workload may need, and the owner has not said whether it does.</summary>
    public bool IsGuess { get; init; }

    public IEnumerable<Pod> PodsIn(CopySnapshot snapshot) => Budget is null ? snapshot.Workloads[Workload] : snapshot.PodsOf(Budget);
}

/// <summary>What each workload needs. Pure.</summary>
internal sealed class Needs
{
    private const int SmallestQuorum = 3;

    private readonly CopySnapshot _original;
    private readonly Dictionary<string, int> _stated = new(StringComparer.Ordinal);

    /// <param name="stated">If several name one workload, the last counts.</param>
    /// <exception cref="ClusterException">A stated need names no workload with that many pods.</exception>
    public Needs(CopySnapshot original, IEnumerable<StatedNeed>? stated = null)
    {
        _original = original;
        foreach (var need in stated ?? [])
        {
            var named = original.Workloads.Select(pods => pods.Key).Where(workload => Names(need.Workload, workload)).ToList();
            if (named.Count == 0) throw new ClusterException($"--need: the copy has no workload \"{need.Workload}\"");
            if (named.TrueForAll(workload => original.Workloads[workload].Count() < need.Pods))
                throw new ClusterException(FormattableString.Invariant($"--need: \"{need.Workload}\" has fewer than {need.Pods} pods"));
            foreach (var workload in named) _stated[workload] = Math.Min(need.Pods, original.Workloads[workload].Count());
        }
    }

    /// <summary>The first need is the workload's own. Unless the owner has stated that, each budget with a minimum adds one.</summary>
    public List<Need> Of(string workload)
    {
        if (_stated.TryGetValue(workload, out var stated)) return [new Need(workload, stated)];
        var majority = (_original.Workloads[workload].Count() / 2) + 1;
        var own = MayVote(workload) ? new Need(workload, majority) { IsGuess = true } : new Need(workload, 1);
        return [own, .. BudgetsOf(workload).Where(StatesNeed).Select(b => new Need(workload, b.Status?.DesiredHealthy ?? 0, b))];
    }

    /// <summary>Whether an operator has made the budget: it is the owner, or gives the pods the roles that the budget selects by.
    /// </summary>
    public bool IsOperators(PodDisruptionBudget budget)
    {
        if (budget.Metadata?.OwnerReferences?.Any(owner => BuiltInResources.ForKind(owner.ApiVersion, owner.Kind) is null) == true)
            return true;

        var peers = _original.PodsOf(budget).Take(1).SelectMany(pod => _original.Workloads[_original.WorkloadOf(pod)]);
        return budget.Spec?.Selector?.MatchLabels?.Any(label => label.Key.EndsWith("role", StringComparison.OrdinalIgnoreCase)
            && peers.Any(pod => pod.Labels.GetValueOrDefault(label.Key, label.Value) != label.Value)) == true;
    }

    public List<PodDisruptionBudget> BudgetsOf(string workload) =>
    [
        .. _original.Workloads[workload].Where(pod => !CopySnapshot.IsPerNode(pod))
            .SelectMany(_original.BudgetsOf).DistinctBy(budget => budget.Uid),
    ];

    /// <summary>The number of its ready pods that evictions must leave. A budget can also be satisfied by other workloads.</summary>
    public int KeptByBudgets(string workload)
    {
        var kept = 0;
        foreach (var budget in BudgetsOf(workload))
        {
            var others = _original.PodsOf(budget).Count(pod => _original.Serves(pod) && _original.WorkloadOf(pod) != workload);
            kept += Math.Max(0, (budget.Status?.DesiredHealthy ?? 0) - others);
        }

        return kept;
    }

    private static bool Names(string pattern, string workload) => Array.Exists([workload, workload.Split(' ')[^1]],
        name => FileSystemName.MatchesSimpleExpression(pattern, name, ignoreCase: false));

    /// <summary>A <c>maxUnavailable</c> only paces evictions, and so does any budget of an operator.</summary>
    private bool StatesNeed(PodDisruptionBudget budget) =>
        budget.Spec?.MinAvailable is not null && !budget.Annotations.ContainsKey(ObjectAdapter.Counted) && !IsOperators(budget);

    private bool MayVote(string workload)
    {
        var pods = _original.Workloads[workload].ToList();
        if (pods.Count < SmallestQuorum || CopySnapshot.IsPerNode(pods[0])) return false;
        return CopySnapshot.OwnerReferenceOf(pods[0])?.Kind is not ("ReplicaSet" or "ReplicationController" or "Job");
    }
}
