using MiniKube.Machinery.Limits;
using MiniKube.Node.Kubelet.Model;
using MiniKube.Node.Kubelet.Volumes;
using MiniKube.Node.Kubelet.Volumes.Types;
using MiniKube.Node.Kubelet.Volumes.Types.Projected;

namespace MiniKube.Node.Kubelet.Protections.NamespaceBudgets;

/// <summary>Gives each pod a tmpfs for its volumes with files from the API, and limits them. A deleted file takes space for as long as a
/// process has it open, and no pod's cgroup is charged for what the kubelet has written. The usage of a tmpfs includes such files.
/// </summary>
public sealed class ProjectedMemory(KubeletPaths paths) : IProjectedStorage
{
    /// <summary>An object holds 1 MiB, but a pod can project it thousands of times, and these files are in memory.</summary>
    public static readonly Limit OfPod = new("pod-projected-bytes", 128 << 20, "bytes")
    {
        IsForTenants = true,
        Rule = "The configMap, secret, downwardAPI and projected volumes of a pod, each at its peak size, including replaced files that "
            + "are still open. The last accepted update comes on top. Above it, new volumes are not mounted, and existing ones are not "
            + "updated, except for tokens. An event reports this.",
        InKubernetes = "No limit.",
    };

    public static readonly Limit OfNamespace = new("namespace-projected-bytes", 256 << 20, "bytes")
    {
        IsForTenants = true,
        Rule = "The configMap, secret, downwardAPI and projected volumes of a namespace on a node. The first 2 MiB of each pod do not "
            + "count. Half of what other namespaces use is added. Above it, new volumes are not mounted, and existing ones are not "
            + "updated, except for tokens.",
        InKubernetes = "No limit.",
    };

    public static readonly Limit OfDeletedPods = new("leftover-projected-bytes", 32 << 20, "bytes")
    {
        IsForTenants = true,
        Rule = "The files of a namespace's configMap, secret, downwardAPI and projected volumes that are still open on a node after "
            + "their pod has ended, with at least 1 MiB for each pod. Above it, such volumes of the namespace are neither mounted nor "
            + "updated, except for tokens.",
        InKubernetes = "No limit.",
    };

    public static readonly BudgetLimits Limits = new("the content of the pod's volumes", OfPod, OfNamespace);

    /// <summary>The room for renewing tokens while other updates are refused.</summary>
    private const long TokenBytes = 1 << 20;

    private const long InodeBytes = 1024;

    /// <summary>The least that a deleted pod with open files counts as.</summary>
    private const long MinLeftoverBytes = 1 << 20;

    private readonly Lock _gate = new();

    /// <summary>If false, nothing is refused.</summary>
    public bool MultiTenant { get; init; } = true;

    public PodBudget Budget { get; init; } = new(Limits, guaranteed: 2 << 20, OfPod.Max, OfNamespace.Max);

    /// <summary>The file systems whose volumes have all been removed. A pod may have passed open files to another one.</summary>
    private HashSet<string> Leftovers => field ??= [.. FileSystems().Where(IsEmpty)];

    public void CheckSize(long bytes)
    {
        if (MultiTenant && bytes > OfPod.Max) throw new VolumeException(Limits.RefusePod(OfPod.Max));
    }

    /// <summary>Reserves room for a new version of a volume, and mounts or grows the pod's tmpfs.</summary>
    /// <exception cref="VolumeException">The pod or its namespace uses too much.</exception>
    public void MakeRoom(VolumeContext context, string folder, long bytes)
    {
        var tmpfs = paths.PodProjected(context.Pod.Namespace, context.Pod.Uid);
        lock (_gate)
        {
            ReleaseLeftovers();
            if (MultiTenant) Reserve(context, tmpfs, bytes);
            if (Path.GetDirectoryName(folder) != tmpfs) return;
            Leftovers.Remove(tmpfs);
        }
        Directory.CreateDirectory(tmpfs);
        if (!IsMounted(tmpfs)) Posix.MountMemory(tmpfs, TokenBytes, KubeletPaths.PrivateFolder, group: 0);
        // The size only limits tokens, which are renewed without a reservation. Links with long names can double what a volume takes.
        var room = (2 * bytes) + TokenBytes;
        if (new DriveInfo(tmpfs).TotalFreeSpace < room) Posix.ResizeMemory(tmpfs, UsedBytes(tmpfs) + room);
    }

    /// <summary>Removes a volume from the pod's tmpfs. The pod's budget stays reserved until all its files are closed.</summary>
    public void Release(string podUid, string volume)
    {
        var tmpfs = FileSystems().FirstOrDefault(f => Owner(f).Uid == podUid);
        if (tmpfs is not null) VolumeFolders.Remove(Path.Combine(tmpfs, volume));
        lock (_gate)
        {
            if (tmpfs is null || !Directory.Exists(tmpfs)) Budget.Release(podUid);
            else if (IsEmpty(tmpfs)) Leftovers.Add(tmpfs);
            ReleaseLeftovers();
        }
    }

    private void Reserve(VolumeContext context, string tmpfs, long bytes)
    {
        var left = Leftovers.Where(l => Owner(l).Namespace == context.Pod.Namespace);
        if (left.Sum(l => Math.Max(UsedBytes(l), MinLeftoverBytes)) > OfDeletedPods.Max)
            throw new VolumeException(
                OfDeletedPods.Refuse("too many files from the volumes of deleted pods of this namespace are still open"));
        if (Budget.Reserve(context.Pod, context.Source.Name, bytes, UsedBytes(tmpfs)) is { } problem) throw new VolumeException(problem);
    }

    private void ReleaseLeftovers()
    {
        // The root folder takes one inode.
        foreach (var tmpfs in Leftovers.Where(l => UsedBytes(l) <= InodeBytes).ToArray())
        {
            Leftovers.Remove(tmpfs);
            Budget.Release(Owner(tmpfs).Uid);
            VolumeFolders.RemoveMountPoint(tmpfs);
        }
    }

    private string[] FileSystems() => Directory.Exists(paths.Projected) ? Directory.GetDirectories(paths.Projected) : [];

    private long UsedBytes(string tmpfs)
    {
        var usage = IsMounted(tmpfs) ? DiskUsage.OfFileSystem(tmpfs) : default;
        return Math.Max(usage.Bytes, usage.Files * InodeBytes);
    }

    private bool IsMounted(string tmpfs) => Directory.Exists(tmpfs) && !Posix.AreOnSameDevice(tmpfs, paths.Projected);

    private static bool IsEmpty(string folder) => !Directory.EnumerateFileSystemEntries(folder).Any();

    private static (string Namespace, string Uid) Owner(string tmpfs) =>
        Path.GetFileName(tmpfs).Split('_', 2) is [var ns, var uid] ? (ns, uid) : ("", "");
}
