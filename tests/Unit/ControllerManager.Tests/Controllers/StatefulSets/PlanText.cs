using MiniKube.ControlPlane.ControllerManager.Controllers.StatefulSets;
using MiniKube.Machinery.Api.Meta;

namespace MiniKube.ControllerManager.Tests.Controllers.StatefulSets;

internal static class PlanText
{
    /// <summary>The ordinals to create with their revisions, and the pods to delete: <c>+0:r1 -db-2</c>.</summary>
    public static string Text(StatefulSetPlan plan)
    {
        var byAction = plan.Replicas.ToLookup(r => r.Action);
        var deleted = byAction[ReplicaAction.Delete].Select(r => r.Pod!).Concat(plan.ScaleDown).Concat(plan.Outdated);
        var created = byAction[ReplicaAction.Create].Select(r => $"+{r.Ordinal}:{r.Revision}");
        return string.Join(' ', created.Concat(deleted.Select(p => "-" + p.Name)));
    }
}
