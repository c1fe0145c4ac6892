using MiniKube.ControlPlane.ApiServer.Identity;
using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.ControlPlane.ApiServer.Resources.Protections;
using MiniKube.Machinery.Api;
using MiniKube.Machinery.Api.Records;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Formats;
using MiniKube.Machinery.Limits;

namespace MiniKube.ControlPlane.ApiServer.Protections.Writes;

/// <summary>The size limit that a namespace sets for each of its objects. With count quotas, it bounds their total size.</summary>
internal static class NamespaceSizeLimit
{
    public static readonly Limit Size = new("object-size-in-a-namespace", 0, "bytes")
    {
        Amount = "the value of the annotation",
        Rule = "An object, with its managedFields, in a namespace with the annotation mk.dev/max-object-size (16Ki to 2Mi). "
            + "More gets 413, and a larger object cannot grow. Components get twice as much; ConfigMaps and Secrets get "
            + "another 1.33 MiB. Status updates by components, binding, eviction and deletion are exempt, unless a webhook "
            + "or a policy changes them.",
        InKubernetes = "The annotation is ignored.",
    };

    public const string Annotation = NamespaceAnnotations.MaxObjectSize;

    /// <summary>1 MiB in base64.</summary>
    private const int DataBytes = 1024 * 1024 * 4 / 3;

    /// <returns>Null if the namespace does not limit this write.</returns>
    public static WriterLimits? For(RequestContext c, ApiObject obj, ApiObject? old)
    {
        if (c.AdmittedNamespace?.Metadata?.Annotations?.GetValueOrDefault(Annotation) is not { } text
            || NamespaceAnnotations.ParseSize(text) is not { } bytes)
            return null;
        bool isComponent = Callers.IsComponent(c.User);
        bool isExempt = c.Subresource is "binding" or "eviction"
            || (isComponent && (c.Subresource == "status" || old?.Metadata.IsBeingDeleted == true));
        // A webhook or a policy could add anything to an exempt write.
        if (isExempt && !c.IsMutated)
            return null;
        // Controllers need room for what they add. They are not exempt, because they copy what users have written.
        if (isComponent)
            bytes *= 2;
        if (c.Resource is { Group: "", Resource: "configmaps" or "secrets" })
            bytes += DataBytes;
        // A pod can make its status large. If the status were refused, the pod would keep its address after it has ended.
        if (isExempt && c.Resource is { Group: "", Resource: "pods" } && obj.As<Pod>().Status is { } status)
            bytes += Math.Min(ApiJson.Serialize(status).Length, ApiLimits.PodStatusBytes);
        return new(Size, $"because of the annotation {Annotation} of its namespace, this object", bytes, JsonLimits.ObjectValues);
    }
}
