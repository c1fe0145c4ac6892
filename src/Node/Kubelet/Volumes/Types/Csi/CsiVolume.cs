using System.Security.Cryptography;
using System.Text;
using MiniKube.Node.Kubelet.Volumes.Claims;

namespace MiniKube.Node.Kubelet.Volumes.Types.Csi;

/// <summary>A volume of a CSI driver, whether the pod contains its source or a PersistentVolume does.</summary>
public sealed record CsiVolume
{
    public required string Driver { get; init; }

    /// <summary>What the driver calls the volume.</summary>
    public required string Handle { get; init; }

    /// <summary>Whether it lives and ends with the pod that contains it.</summary>
    public bool IsEphemeral { get; init; }

    public string FsType { get; init; } = "";

    public bool IsReadOnly { get; init; }

    public bool IsBlock { get; init; }

    /// <summary>Never empty. The driver is told the first.</summary>
    public IReadOnlyList<string> AccessModes { get; init; } = ["ReadWriteOnce"];

    public IReadOnlyList<string> MountOptions { get; init; } = [];

    public IReadOnlyDictionary<string, string> Attributes { get; init; } = new Dictionary<string, string>();

    public SecretReference? StageSecret { get; init; }

    public SecretReference? PublishSecret { get; init; }

    public SecretReference? ExpandSecret { get; init; }

    public static CsiVolume Of(ResolvedVolume source, string podUid, string podNamespace)
    {
        if (source.Persistent is not { } persistent) return Of(source.Volume.Csi!, source.Name, podUid, podNamespace);
        var csi = persistent.Spec!.Csi!;
        return new CsiVolume
        {
            Driver = csi.Driver,
            Handle = csi.VolumeHandle,
            FsType = csi.FsType ?? "",
            IsReadOnly = source.IsReadOnly,
            IsBlock = source.IsBlock,
            AccessModes = persistent.Spec.AccessModes is { Count: > 0 } modes ? modes : ["ReadWriteOnce"],
            MountOptions = persistent.Spec.MountOptions ?? [],
            Attributes = csi.VolumeAttributes ?? new Dictionary<string, string>(),
            StageSecret = csi.NodeStageSecretRef,
            PublishSecret = csi.NodePublishSecretRef,
            ExpandSecret = csi.NodeExpandSecretRef,
        };
    }

    private static CsiVolume Of(CSIVolumeSource csi, string name, string podUid, string podNamespace) => new()
    {
        Driver = csi.Driver,
        Handle = "csi-" + Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(podUid + name))),
        IsEphemeral = true,
        FsType = csi.FsType ?? "",
        IsReadOnly = csi.ReadOnly == true,
        Attributes = csi.VolumeAttributes ?? new Dictionary<string, string>(),
        PublishSecret = csi.NodePublishSecretRef is { } secret
            ? new SecretReference { Name = secret.Name, Namespace = podNamespace }
            : null,
    };
}
