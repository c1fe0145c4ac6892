using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Client.Informers;

namespace MiniKube.ControlPlane.ControllerManager.Controllers.PersistentVolumes;

internal static class VolumeGroups
{
    /// <summary>The group of a volume in a work queue: the namespace of its claim, so that a tenant's volumes cannot occupy all workers.
    /// A volume without a claim has its own group.</summary>
    public static string GroupOf(this ILister<PersistentVolume> volumes, string name) =>
        volumes.Get(name) is { } volume ? volume.Spec?.ClaimRef?.Namespace ?? $"/{name}" : "";
}
