using MiniKube.ControlPlane.ControllerManager.Controllers.Jobs;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Controllers;

namespace MiniKube.ControlPlane.ControllerManager.Protections;

/// <summary>Unlike in Kubernetes, a pod has ended no later than when it was first seen as terminal, whatever its node reports. Otherwise
/// the node could extend the back-off of a Job indefinitely.</summary>
internal static class ObservedPodEnds
{
    public static PodEndTimes Watch(ControllerContext context)
    {
        var ends = new PodEndTimes();
        context.Watch<Pod>().AddHandler(Observe, (_, pod) => Observe(pod), ends.Forget);
        return ends;

        void Observe(Pod pod) => ends.Observe(pod, context.Time.GetUtcNow());
    }
}
