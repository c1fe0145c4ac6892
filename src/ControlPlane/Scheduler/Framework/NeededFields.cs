using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Records;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.ControlPlane.Scheduler.Framework;

/// <summary>
/// The scheduler reads every pod and node of the cluster, without the parts that no plugin needs. A plugin that needs one of them removes
/// it here.
/// </summary>
public static class NeededFields
{
    public static ObjectReader Reader { get; } = new(
        typeof(ManagedFieldsEntry),
        typeof(EnvVar), typeof(EnvFromSource), typeof(VolumeMount), typeof(VolumeMountStatus), typeof(VolumeDevice),
        typeof(Probe), typeof(Lifecycle), typeof(SecurityContext), typeof(PodSecurityContext),
        typeof(EmptyDirVolumeSource), typeof(HostPathVolumeSource), typeof(ConfigMapVolumeSource), typeof(SecretVolumeSource),
        typeof(ProjectedVolumeSource), typeof(DownwardAPIVolumeSource), typeof(PersistentVolumeClaimTemplate),
        typeof(NodeAddress), typeof(NodeSystemInfo),
        typeof(HostAlias), typeof(PodDNSConfig), typeof(ContainerState), typeof(PodIP), typeof(HostIP));
}
