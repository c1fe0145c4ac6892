using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.Node.Kubelet.Model;

/// <summary>The pods that a node cannot do without: static pods, and those with a system priority.</summary>
internal static class CriticalPod
{
    private const int LeastPriority = 2_000_000_000;

    public static bool Is(Pod pod) => pod.Spec?.Priority >= LeastPriority || StaticManifest.IsStatic(pod);
}
