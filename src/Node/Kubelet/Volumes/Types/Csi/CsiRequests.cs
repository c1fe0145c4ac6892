using System.Globalization;
using MiniKube.Machinery.Api.Types.Storage;
using AccessMode = Csi.V1.VolumeCapability.Types.AccessMode.Types.Mode;

namespace MiniKube.Node.Kubelet.Volumes.Types.Csi;

/// <summary>What a driver is told about a volume and its pod. Pure.</summary>
public static class CsiRequests
{
    /// <summary>The key under which a driver that asks for tokens of the pod's service account finds them.</summary>
    public const string Tokens = "csi.storage.k8s.io/serviceAccount.tokens";

    /// <param name="group">The group that the driver is to mount the volume for, or null.</param>
    public static CsiV1.VolumeCapability Capability(CsiVolume volume, bool knowsSingleWriter, long? group)
    {
        var capability = new CsiV1.VolumeCapability
        {
            AccessMode = new CsiV1.VolumeCapability.Types.AccessMode { Mode = Mode(volume.AccessModes[0], knowsSingleWriter) },
        };
        if (volume.IsBlock)
        {
            capability.Block = new CsiV1.VolumeCapability.Types.BlockVolume();
            return capability;
        }
        capability.Mount = new CsiV1.VolumeCapability.Types.MountVolume
        {
            FsType = volume.FsType,
            VolumeMountGroup = group?.ToString(CultureInfo.InvariantCulture) ?? "",
        };
        capability.Mount.MountFlags.AddRange(volume.MountOptions);
        return capability;
    }

    /// <summary>The volume's attributes and, if the driver asks for it, what it is told about the pod.</summary>
    public static IReadOnlyDictionary<string, string> Context(CsiVolume volume, CSIDriverSpec driver, Pod pod)
    {
        if (driver.PodInfoOnMount != true) return volume.Attributes;
        return new Dictionary<string, string>(volume.Attributes, StringComparer.Ordinal)
        {
            ["csi.storage.k8s.io/pod.name"] = pod.Name,
            ["csi.storage.k8s.io/pod.namespace"] = pod.Namespace,
            ["csi.storage.k8s.io/pod.uid"] = pod.Uid,
            ["csi.storage.k8s.io/serviceAccount.name"] = pod.Spec?.ServiceAccountName ?? "",
            ["csi.storage.k8s.io/ephemeral"] = volume.IsEphemeral ? "true" : "false",
        };
    }

    /// <summary>Whether the kubelet gives the content of the volume to the pod's group. By default it does so if the volume has a file
    /// system of its own that only one node writes to.</summary>
    public static bool ChangesGroup(CsiVolume volume, CSIDriverSpec driver)
    {
        if (volume.IsReadOnly || volume.IsBlock) return false;
        return driver.FsGroupPolicy switch
        {
            "None" => false,
            "File" => true,
            _ => volume.FsType.Length > 0 && volume.AccessModes.Any(mode => mode is "ReadWriteOnce" or "ReadWriteOncePod"),
        };
    }

    /// <exception cref="VolumeException">The driver does not offer volumes of this life cycle.</exception>
    public static void CheckLifecycle(CsiVolume volume, CSIDriverSpec? driver)
    {
        var mode = volume.IsEphemeral ? "Ephemeral" : "Persistent";
        IReadOnlyList<string> supported = driver?.VolumeLifecycleModes ?? ["Persistent"];
        if (!supported.Contains(mode))
            throw new VolumeException($"volume mode \"{mode}\" not supported by driver {volume.Driver} "
                + (driver is null ? "(no CSIDriver object)" : $"(only supports [{string.Join(' ', supported.Select(s => $"\"{s}\""))}])"));
    }

    private static AccessMode Mode(string accessMode, bool knowsSingleWriter) => accessMode switch
    {
        "ReadOnlyMany" => AccessMode.MultiNodeReaderOnly,
        "ReadWriteMany" => AccessMode.MultiNodeMultiWriter,
        "ReadWriteOncePod" when knowsSingleWriter => AccessMode.SingleNodeSingleWriter,
        "ReadWriteOnce" when knowsSingleWriter => AccessMode.SingleNodeMultiWriter,
        _ => AccessMode.SingleNodeWriter,
    };
}
