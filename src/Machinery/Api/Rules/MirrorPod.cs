using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.Machinery.Api.Rules;

/// <summary>A mirror pod is the API's copy of a pod that a node runs from a file.</summary>
public static class MirrorPod
{
    public const string Annotation = "kubernetes.io/config.mirror";

    public static bool Is(Pod pod) => pod.Annotations.ContainsKey(Annotation);
}
