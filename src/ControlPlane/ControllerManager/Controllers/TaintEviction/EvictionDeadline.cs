using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.ControlPlane.ControllerManager.Controllers.TaintEviction;

/// <summary>Computes when a pod must leave its node because of NoExecute taints.</summary>
public static class EvictionDeadline
{
    /// <summary>Null if the pod may stay. A time in the past if it must leave now. The first toleration that matches a taint decides, and
    /// its time counts from when both the taint and the pod were on the node.</summary>
    public static DateTimeOffset? For(Pod pod, IEnumerable<Taint> taints, DateTimeOffset boundAt) =>
        taints.Where(t => t.Effect == Taints.NoExecute).Min(taint => pod.Spec?.Tolerations?.FirstOrDefault(t => t.Tolerates(taint)) switch
        {
            null => DateTimeOffset.MinValue,
            { TolerationSeconds: { } seconds } =>
                (taint.TimeAdded?.Value is { } added && added > boundAt ? added : boundAt).PlusSeconds(Math.Max(0, seconds)),
            _ => (DateTimeOffset?)null,
        });
}
