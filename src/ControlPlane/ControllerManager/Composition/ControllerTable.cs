using MiniKube.ControlPlane.ControllerManager.Controllers.AttachDetach;
using MiniKube.ControlPlane.ControllerManager.Controllers.Bootstrap;
using MiniKube.ControlPlane.ControllerManager.Controllers.Certificates;
using MiniKube.ControlPlane.ControllerManager.Controllers.ClusterRoleAggregation;
using MiniKube.ControlPlane.ControllerManager.Controllers.CronJobs;
using MiniKube.ControlPlane.ControllerManager.Controllers.DaemonSets;
using MiniKube.ControlPlane.ControllerManager.Controllers.Deployments;
using MiniKube.ControlPlane.ControllerManager.Controllers.DeviceTaintEviction;
using MiniKube.ControlPlane.ControllerManager.Controllers.Disruption;
using MiniKube.ControlPlane.ControllerManager.Controllers.EphemeralVolumes;
using MiniKube.ControlPlane.ControllerManager.Controllers.Gateways;
using MiniKube.ControlPlane.ControllerManager.Controllers.NodeIpam;
using MiniKube.ControlPlane.ControllerManager.Controllers.NodeLifecycle;
using MiniKube.ControlPlane.ControllerManager.Controllers.NodeTtl;
using MiniKube.ControlPlane.ControllerManager.Controllers.PersistentVolumes;
using MiniKube.ControlPlane.ControllerManager.Controllers.PodAutoscaling;
using MiniKube.ControlPlane.ControllerManager.Controllers.PodGc;
using MiniKube.ControlPlane.ControllerManager.Controllers.ReplicaSets;
using MiniKube.ControlPlane.ControllerManager.Controllers.ResourceClaims;
using MiniKube.ControlPlane.ControllerManager.Controllers.RootCertificates;
using MiniKube.ControlPlane.ControllerManager.Controllers.ServiceAccounts;
using MiniKube.ControlPlane.ControllerManager.Controllers.ServiceCidrs;
using MiniKube.ControlPlane.ControllerManager.Controllers.StatefulSets;
using MiniKube.ControlPlane.ControllerManager.Controllers.StorageMigration;
using MiniKube.ControlPlane.ControllerManager.Controllers.TaintEviction;
using MiniKube.ControlPlane.ControllerManager.Controllers.TtlAfterFinished;
using MiniKube.ControlPlane.ControllerManager.Controllers.VolumeProtection;
using MiniKube.Machinery.Controllers;

namespace MiniKube.ControlPlane.ControllerManager.Composition;

/// <summary>The controllers of the controller manager, one line each.</summary>
public static class ControllerTable
{
    public static IReadOnlyList<ControllerEntry> For(ControllerManagerOptions options) =>
        For(options, new GuardedControllers(options.Process.Protections));

    private static IReadOnlyList<ControllerEntry> For(ControllerManagerOptions options, GuardedControllers guarded) =>
    [
        new("deployment-controller", c => new DeploymentController(c)),
        new("replicaset-controller", c => new ReplicaSetController(c)),
        new("replicationcontroller-controller", c => new ReplicationControllers(c)),
        new("statefulset-controller", c => new StatefulSetController(c)),
        new("daemonset-controller", c => new DaemonSetController(c)),
        new("job-controller", c => guarded.Jobs(c, options.SkipJobBackoff)),
        new("ttl-after-finished-controller", c => new TtlAfterFinishedController(c)),
        new("cronjob-controller", c => new CronJobController(c)),
        new("horizontal-pod-autoscaler-controller", c => new PodAutoscalerController(c, options.Autoscaler)),
        new("disruption-controller", c => new DisruptionController(c)),
        new("endpointslice-controller", c => guarded.EndpointSlices(c, options.MaxEndpointsPerSlice)),
        new("endpointslice-mirroring-controller", guarded.MirroredSlices),
        new("service-cidr-controller", c => new ServiceCidrController(c)),
        new("endpoints-controller", guarded.Endpoints),
        new("resourcequota-controller", guarded.ResourceQuotas),
        new("serviceaccount-controller", c => new ServiceAccountController(c)),
        new("serviceaccount-token-controller", c => new TokenSecretController(c, options.RootCaFile)),
        new("bootstrap-signer-controller", c => new BootstrapSigner(c, options.RootCaFile)),
        new("token-cleaner-controller", c => new TokenCleaner(c)),
        new("root-ca-certificate-publisher-controller", c => RootCertificatePublisher.Create(c, options.RootCaFile)),
        new(TrustBundlePublisher.Name, c => TrustBundlePublisher.Create(c, options.RootCaFile)),
        new("certificatesigningrequest-signing-controller", c => SigningController.Create(c, options.Signing)),
        new("certificatesigningrequest-approving-controller", c => new ApprovingController(c)),
        new("certificatesigningrequest-cleaner-controller", c => new CleanerController(c)),
        new("podcertificaterequest-cleaner-controller", c => new PodRequestCleaner(c)),
        new("node-ipam-controller", c => NodeIpamController.Create(c, options)),
        new("node-lifecycle-controller", c => new NodeLifecycleController(c, options)),
        new("ttl-controller", c => new NodeTtlController(c)),
        new("taint-eviction-controller", c => new TaintEvictionController(c)),
        new("namespace-controller", guarded.Namespaces),
        new("garbage-collector-controller", c => options.EnableGarbageCollector ? guarded.Collector(c) : null),
        new("clusterrole-aggregation-controller", c => new ClusterRoleAggregationController(c)),
        new("persistentvolume-binder-controller", c => new PersistentVolumeBinder(c)),
        new("persistentvolume-attach-detach-controller", c => new AttachDetachController(c)),
        new("persistentvolumeclaim-protection-controller", c => new ClaimProtectionController(c)),
        new("persistentvolume-protection-controller", c => new VolumeProtectionController(c)),
        new("volumeattributesclass-protection-controller", c => new AttributesClassProtectionController(c)),
        new("ephemeral-volume-controller", c => new EphemeralVolumeController(c)),
        new("resourceclaim-controller", c => new ResourceClaimController(c)),
        new("device-taint-eviction-controller", c => new DeviceTaintEvictionController(c)),
        new("pod-garbage-collector-controller", c => new PodGcController(c, options.TerminatedPodGcThreshold)),
        new("storage-version-migrator-controller", c => new MigrationController(c)),
        new("gateway-addon-controller", c => new GatewayAddonController(c)),
    ];
}
