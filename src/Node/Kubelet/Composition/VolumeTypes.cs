using MiniKube.Node.Kubelet.Eviction;
using MiniKube.Node.Kubelet.Images;
using MiniKube.Node.Kubelet.Model;
using MiniKube.Node.Kubelet.Protections.NamespaceBudgets;
using MiniKube.Node.Kubelet.Protections.PodDisks;
using MiniKube.Node.Kubelet.Volumes.Claims;
using MiniKube.Node.Kubelet.Volumes.Types;
using MiniKube.Node.Kubelet.Volumes.Types.Csi;
using MiniKube.Node.Kubelet.Volumes.Types.EmptyDir;
using MiniKube.Node.Kubelet.Volumes.Types.HostPath;
using MiniKube.Node.Kubelet.Volumes.Types.Image;
using MiniKube.Node.Kubelet.Volumes.Types.Local;
using MiniKube.Node.Kubelet.Volumes.Types.Nfs;
using MiniKube.Node.Kubelet.Volumes.Types.Projected;

namespace MiniKube.Node.Kubelet.Composition;

/// <summary>What volume types are made from.</summary>
public sealed record VolumeServices
{
    public required KubeletPaths Paths { get; init; }

    /// <summary>ConfigMaps and Secrets of pods, which are watched while they are in use.</summary>
    public required IReferencedObjects Objects { get; init; }

    public required ITokenSource Tokens { get; init; }

    public ICertificateSource? Certificates { get; init; }

    public required IStorageObjects Storage { get; init; }

    public required CsiDrivers Drivers { get; init; }

    public required ImagePuller Images { get; init; }

    public required IImageContents ImageContents { get; init; }

    public required string NodeName { get; init; }

    /// <summary>Whether a volume is among the <c>volumesInUse</c> and <c>volumesAttached</c> of the Node.</summary>
    public required Func<string, bool> IsReportedInUse { get; init; }

    public Func<NfsMount, CancellationToken, Task> MountNfs { get; init; } = NfsMount.NewRunner();

    public EvictionThresholds Thresholds { get; init; } = EvictionThresholds.None;

    public bool MultiTenant { get; init; } = true;

    public required TimeProvider Time { get; init; }
}

/// <summary>The types of volumes that this kubelet can mount. Every other one is refused.</summary>
public static class VolumeTypes
{
    public static IReadOnlyList<IVolumeType> All(VolumeServices services) =>
    [
        new EmptyDirType(services.Paths),
        new HostPathType(services.Paths.Standard),
        new ShownInPodFolder(new DiskType(services.Paths), services.Paths),
        new ShownInPodFolder(Local(services), services.Paths),
        new ShownInPodFolder(new LoopType(services.Paths), services.Paths),
        new ProjectedType(services.Paths, new ProjectedSources(services.Objects, services.Tokens, services.Certificates),
            new AtomicWriter(services.Time), new ProjectedMemory(services.Paths) { MultiTenant = services.MultiTenant }),
        new CsiType(services.Drivers, new CsiAttachments(services.Storage, services.NodeName, services.IsReportedInUse, services.Time),
            services.Storage, services.Tokens, services.Paths),
        new NfsType(services.Paths, services.MountNfs, services.Time),
        new ImageType(services.Images, services.ImageContents, services.Paths),
    ];

    private static LocalType Local(VolumeServices services) => !services.MultiTenant ? new(isScarce: _ => false)
        : new(folder => NodePressures.IsScarceAt(folder, services.Thresholds)) { Refuse = OverfullVolumes.Size.Refuse };
}
