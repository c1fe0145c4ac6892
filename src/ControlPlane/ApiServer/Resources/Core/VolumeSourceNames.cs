using System.Text.Json.Nodes;
using MiniKube.ControlPlane.ApiServer.Requests.Validation;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.ControlPlane.ApiServer.Resources.Core;

/// <summary>The sources of a persistent volume; it must have exactly one.</summary>
internal static class VolumeSourceNames
{
    /// <summary>The members of the spec that are not sources.</summary>
    public static readonly string[] Others =
        ["capacity", "accessModes", "claimRef", "persistentVolumeReclaimPolicy", "storageClassName", "mountOptions", "volumeMode",
            "nodeAffinity", "volumeAttributesClassName"];

    public static IReadOnlyList<string> Of(PersistentVolumeSpec spec) =>
        [.. ((JsonObject)JsonEquality.ToNode(spec)!).Select(m => m.Key).Where(name => !Others.Contains(name, StringComparer.Ordinal))
            .OrderBy(name => name == "csi")];

    /// <summary>The spec with nothing but its source.</summary>
    public static PersistentVolumeSpec? Only(PersistentVolumeSpec? spec) => spec is null ? null : spec with
    {
        Capacity = null,
        AccessModes = null,
        ClaimRef = null,
        PersistentVolumeReclaimPolicy = null,
        StorageClassName = null,
        MountOptions = null,
        VolumeMode = null,
        NodeAffinity = null,
        VolumeAttributesClassName = null,
    };
}
