using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Cluster.Simulated;

namespace MiniKube.Testing.Host.Rehearsing.Judging;

/// <summary>Finds the workloads that the changes of <c>--apply</c> leave with pods that cannot start. Pure.</summary>
internal static class ChangeJudge
{
    public static List<WorkloadVerdict> Verdicts(CopySnapshot before, CopyFacts facts)
    {
        var after = facts.Original;
        List<WorkloadVerdict> verdicts = [];
        foreach (var workload in facts.Workloads())
        {
            if (Explain(workload, before, after) is not { } weakness) continue;
            var ready = after.Workloads[workload].Count(after.Serves);
            var verdict = new WorkloadVerdict(workload, ready > 0 ? Harm.Degraded : Harm.Down,
                before.Workloads[workload].Count(before.Serves), ready, "does not finish its rollout")
            {
                Category = CauseCategory.StaysDown,
                IsLasting = true,
            };
            if (weakness.NeedsNode && facts.Gaps.Autoscaler.Exists)
            {
                verdicts.Add(new(workload, Harm.NotJudged, verdict.Before, ready, "not judged")
                {
                    Weakness = CopyGaps.NeedsNode,
                    Reason = $"{CopyGaps.NeedsNode}. {weakness.Reason}",
                });
                continue;
            }

            verdicts.Add(WorkloadJudge.Explained(verdict, weakness with { Name = "change", Cause = "The change does not roll out" }));
        }

        return verdicts;
    }

    private static Weakness? Explain(string workload, CopySnapshot before, CopySnapshot after)
    {
        if (before.RefusalOf(workload) is null && after.RefusalOf(workload) is { } refusal) return MissingPods.Explain(refusal);
        var made = after.Workloads[workload].Where(pod => !before.PodsByUid.ContainsKey(pod.Uid)).ToList();
        if (made.Find(CopySnapshot.IsUnplaced) is { } pending) return PendingPods.Explain(pending, after);
        return made.Select(pod => MissingPods.ExplainDisk(pod, after)).FirstOrDefault(weakness => weakness is not null);
    }
}
