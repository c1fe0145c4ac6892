using MiniKube.CsiDriver;
using MiniKube.Machinery.Api.Types.Storage;
using static MiniKube.Kubelet.Tests.Samples;

namespace MiniKube.Kubelet.Tests;

/// <summary>One volume of every type, for <c>VolumeTypeSuite</c>. PersistentVolumes have their data in the given folder.</summary>
internal static class VolumeSamples
{
    public static Dictionary<string, Func<string, ResolvedVolume>> All { get; } = new()
    {
        ["emptyDir"] = _ => Inline(new Volume { EmptyDir = new EmptyDirVolumeSource() }),
        ["emptyDir in memory"] = _ =>
            Inline(new Volume { EmptyDir = new EmptyDirVolumeSource { Medium = "Memory", SizeLimit = Quantity.Parse("1Mi") } }),
        ["hostPath"] = data => Inline(new Volume { HostPath = Host(data) }),
        ["configMap"] = _ => Inline(new Volume { ConfigMap = new ConfigMapVolumeSource { Name = "cfg" } }),
        ["secret"] = _ => Inline(new Volume { Secret = new SecretVolumeSource { SecretName = "none", Optional = true } }),
        ["downwardAPI"] = _ => Inline(new Volume { DownwardAPI = new DownwardAPIVolumeSource { Items = [Labels] } }),
        ["projected"] = _ => Inline(new Volume
        {
            Projected = new ProjectedVolumeSource
            {
                Sources = [new VolumeProjection { DownwardAPI = new DownwardAPIProjection { Items = [Labels] } }],
            },
        }),
        ["image"] = _ => Inline(new Volume { Image = new ImageVolumeSource { Reference = "busybox:1.36" } }),
        ["csi in the pod"] = _ => Inline(new Volume { Csi = new CSIVolumeSource { Driver = RunningDriver.Name } }),
        ["nfs"] = data => Inline(new Volume { Nfs = new NFSVolumeSource { Server = "127.0.0.1", Path = data } }),
        ["nfs by claim"] = data => Claimed(new PersistentVolumeSpec { Nfs = new NFSVolumeSource { Server = "127.0.0.1", Path = data } }),
        ["hostPath by claim"] = data => Claimed(new PersistentVolumeSpec { HostPath = Host(data) }),
        ["local by claim"] = data => Claimed(
            new PersistentVolumeSpec { Local = new LocalVolumeSource { Path = Directory.CreateDirectory(data).FullName } }),
        ["disk image by claim"] = data => Claimed(new PersistentVolumeSpec
        {
            Local = new LocalVolumeSource { Path = Directory.CreateDirectory(data).FullName, FsType = "ext4" },
            Capacity = new Dictionary<string, Quantity> { ["storage"] = Quantity.Parse("1Mi") },
        }, new() { ["pv.kubernetes.io/provisioned-by"] = "mk.dev/local" }),
        ["csi by claim"] = data => Claimed(new PersistentVolumeSpec
        {
            Csi = new CSIPersistentVolumeSource { Driver = RunningDriver.Name, VolumeHandle = Path.GetFileName(data), FsType = "ext4" },
        }),
    };

    private static DownwardAPIVolumeFile Labels =>
        new() { Path = "labels", FieldRef = new ObjectFieldSelector { FieldPath = "metadata.labels" } };

    /// <summary>What the API server has: the driver's object, and the claim and volume if there are any.</summary>
    public static StoredObjects Objects(ResolvedVolume volume)
    {
        var driver = new CSIDriver
        {
            Metadata = new ObjectMeta { Name = RunningDriver.Name },
            Spec = new CSIDriverSpec { AttachRequired = false, VolumeLifecycleModes = ["Persistent", "Ephemeral"] },
        };
        if (volume.Persistent is not { } persistent) return new StoredObjects(driver);
        return new StoredObjects(driver, persistent, new PersistentVolumeClaim
        {
            Metadata = new ObjectMeta { Namespace = Pod().Namespace, Name = "data", Uid = persistent.Spec!.ClaimRef!.Uid },
            Spec = new PersistentVolumeClaimSpec { VolumeName = persistent.Name },
            Status = new PersistentVolumeClaimStatus { Phase = "Bound" },
        });
    }

    private static HostPathVolumeSource Host(string path) => new() { Path = path, Type = "DirectoryOrCreate" };

    private static ResolvedVolume Inline(Volume volume) => new(volume with { Name = "v" });

    public static ResolvedVolume Claimed(PersistentVolumeSpec spec, Dictionary<string, string>? annotations = null) => new(
        new Volume { Name = "v", PersistentVolumeClaim = new PersistentVolumeClaimVolumeSource { ClaimName = "data" } },
        new PersistentVolume
        {
            Metadata = new ObjectMeta { Name = "pv", Annotations = annotations },
            Spec = spec with { AccessModes = ["ReadWriteOnce"], ClaimRef = new ObjectReference { Uid = "1" } },
        });
}
