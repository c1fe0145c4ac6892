using MiniKube.Machinery.Client.Events;
using MiniKube.Node.Kubelet.Model;
using MiniKube.Node.Kubelet.Protections.ImageChecks;
using MiniKube.Node.Kubelet.Protections.NamespaceBudgets;
using MiniKube.Node.Kubelet.Protections.PodDisks;
using MiniKube.Node.Kubelet.Protections.Termination;
using MiniKube.Node.Kubelet.Resources;
using MiniKube.Node.Kubelet.Volumes.Types.Image;

namespace MiniKube.Node.Kubelet.Composition;

/// <summary>What the guards of pods are made from.</summary>
public sealed record GuardServices
{
    public required KubeletPaths Paths { get; init; }

    public required IImageContents ImageContents { get; init; }

    public required PodDiskGuard Disks { get; init; }

    public required ConfigBudget Configs { get; init; }

    public required FinishedPods Finished { get; init; }

    public required IPodCgroups Cgroups { get; init; }

    public required string CgroupRoot { get; init; }

    public required KernelLimitEvents KernelLimits { get; init; }

    public required IEventRecorder Events { get; init; }

    public bool MultiTenant { get; init; } = true;

    public required TimeProvider Time { get; init; }

    public required ILogger Log { get; init; }
}

/// <summary>The guards of every pod, in the order in which they are called.</summary>
public static class PodGuards
{
    public static IReadOnlyList<IPodGuard> All(GuardServices services) =>
        services.MultiTenant ? ForTenants(services) : [services.KernelLimits, services.Disks];

    private static IReadOnlyList<IPodGuard> ForTenants(GuardServices services) =>
    [
        new LeftoverMemory(services.Cgroups, services.CgroupRoot),
        new ImageCheck(services.ImageContents, services.Paths),
        services.KernelLimits,
        services.Disks,
        services.Configs,
        new ForcedDeletions(),
        new OverduePods(services.Cgroups, services.CgroupRoot, services.Events, services.Time, services.Log),
        new FinishedPodGuard(services.Finished, services.Configs, services.Paths),
    ];
}
