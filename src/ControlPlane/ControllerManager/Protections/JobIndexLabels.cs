using MiniKube.ControlPlane.ControllerManager.Controllers.Jobs;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.ControlPlane.ControllerManager.Protections;

/// <summary>Unlike in Kubernetes, the index of a Job's pod is read from its label. A node can change the annotation, and could otherwise
/// complete indexes that never ran.</summary>
internal static class JobIndexLabels
{
    public static Pod Trust(Pod pod)
    {
        if (!pod.Labels.TryGetValue(JobPods.IndexKey, out var index) || pod.Annotations.GetValueOrDefault(JobPods.IndexKey) == index)
            return pod;
        var annotations = new Dictionary<string, string>(pod.Annotations, StringComparer.Ordinal) { [JobPods.IndexKey] = index };
        return pod with { Metadata = pod.Metadata! with { Annotations = annotations } };
    }
}
