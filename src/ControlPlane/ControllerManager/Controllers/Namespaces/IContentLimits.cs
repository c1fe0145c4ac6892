using MiniKube.ControlPlane.ControllerManager.Controllers.Monitoring;
using MiniKube.Machinery.Client.Rest;

namespace MiniKube.ControlPlane.ControllerManager.Controllers.Namespaces;

/// <summary>How much one pass over a namespace reads and remembers. What is left out is deleted nevertheless, or in a later pass.
/// </summary>
internal interface IContentLimits
{
    /// <summary>A client that shows each item of a list, and ends it with <see cref="TooMuchMetadataException"/> at the limit.</summary>
    /// <param name="listed">Gets the item, or null if it cannot be decoded.</param>
    ResourceClient<PartialObject> Observe(ResourceClient<PartialObject> objects, Action<PartialObject?> listed);

    /// <summary>Whether the name of a further object is kept, if there are this many.</summary>
    bool KeepsName(int kept);

    /// <summary>Whether a further finalizer is counted, if there are this many.</summary>
    bool KeepsFinalizer(int kept);
}

/// <summary>As in Kubernetes, a pass reads everything.</summary>
internal sealed class NoContentLimits : IContentLimits
{
    public ResourceClient<PartialObject> Observe(ResourceClient<PartialObject> objects, Action<PartialObject?> listed) =>
        objects.Observing((item, _) => listed(item));

    public bool KeepsName(int kept) => true;

    public bool KeepsFinalizer(int kept) => true;
}
