using MiniKube.ControlPlane.ControllerManager.Tuning;
using MiniKube.Machinery.Api;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.ControlPlane.ControllerManager;

/// <summary>What the controller manager keeps of a pod. A pod from the cache can be patched, but not written back as a whole.</summary>
public static class KeptPods
{
    /// <summary>A reader for all informers of one controller manager.</summary>
    public static ObjectReader Reader => ObjectReader.Sharing<Pod>(PodTrimming.Trim);
}
