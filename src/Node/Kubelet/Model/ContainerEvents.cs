using MiniKube.Machinery.Client.Events;

namespace MiniKube.Node.Kubelet.Model;

internal static class ContainerEvents
{
    /// <summary>The subject of events about one container. The events of different containers are counted separately.</summary>
    public static IKubeObject Part(this Pod pod, string container)
    {
        var list = pod.Spec?.InitContainers?.Any(c => c.Name == container) == true ? "initContainers"
            : pod.Spec?.EphemeralContainers?.Any(c => c.Name == container) == true ? "ephemeralContainers"
            : "containers";
        return new ObjectPart(pod, $"spec.{list}{{{container}}}");
    }
}
