using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.Machinery.Hosting.Features;

namespace MiniKube.ControlPlane.ApiServer.Resources;

/// <summary>
/// Every built-in resource, one line each. Order is that of discovery: groups in their fixed order, resources by name within.
/// </summary>
public static class ResourceTable
{
    public static IReadOnlyList<ResourceDescriptor> All { get; } =
    [
        Core.BindingResource.Descriptor,
        Core.ComponentStatusResource.Descriptor,
        Core.ConfigMapResource.Descriptor,
        Core.EndpointsResource.Descriptor,
        Core.EventResource.Descriptor,
        Core.LimitRangeResource.Descriptor,
        Core.NamespaceResource.Descriptor,
        Core.NodeResource.Descriptor,
        Core.PersistentVolumeClaimResource.Descriptor,
        Core.PersistentVolumeResource.Descriptor,
        Core.PodResource.Descriptor,
        Core.PodTemplateResource.Descriptor,
        Core.ReplicationControllerResource.Descriptor,
        Core.ResourceQuotaResource.Descriptor,
        Core.SecretResource.Descriptor,
        Core.ServiceAccountResource.Descriptor,
        Core.ServiceResource.Descriptor,
        AdmissionRegistration.MutatingAdmissionPolicyResource.Descriptor,
        AdmissionRegistration.MutatingAdmissionPolicyBindingResource.Descriptor,
        AdmissionRegistration.MutatingWebhookConfigurationResource.Descriptor,
        AdmissionRegistration.ValidatingAdmissionPolicyResource.Descriptor,
        AdmissionRegistration.ValidatingAdmissionPolicyBindingResource.Descriptor,
        AdmissionRegistration.ValidatingWebhookConfigurationResource.Descriptor,
        ApiExtensions.CustomResourceDefinitionResource.Descriptor,
        ApiRegistration.APIServiceResource.Descriptor,
        Apps.ControllerRevisionResource.Descriptor,
        Apps.DaemonSetResource.Descriptor,
        Apps.DeploymentResource.Descriptor,
        Apps.ReplicaSetResource.Descriptor,
        Apps.StatefulSetResource.Descriptor,
        Authentication.SelfSubjectReviewResource.Descriptor,
        Authentication.TokenReviewResource.Descriptor,
        Authorization.LocalSubjectAccessReviewResource.Descriptor,
        Authorization.SelfSubjectAccessReviewResource.Descriptor,
        Authorization.SelfSubjectRulesReviewResource.Descriptor,
        Authorization.SubjectAccessReviewResource.Descriptor,
        Autoscaling.HorizontalPodAutoscalerResource.Descriptor,
        Autoscaling.HorizontalPodAutoscalerResource.V1,
        Batch.CronJobResource.Descriptor,
        Batch.JobResource.Descriptor,
        Certificates.CertificateSigningRequestResource.Descriptor,
        Certificates.ClusterTrustBundleResource.Descriptor,
        Certificates.PodCertificateRequestResource.Descriptor,
        Coordination.LeaseResource.Descriptor,
        Discovery.EndpointSliceResource.Descriptor,
        Events.EventResource.Descriptor,
        FlowControl.FlowSchemaResource.Descriptor,
        FlowControl.PriorityLevelConfigurationResource.Descriptor,
        Networking.IngressClassResource.Descriptor,
        Networking.IngressResource.Descriptor,
        Networking.IPAddressResource.Descriptor,
        Networking.NetworkPolicyResource.Descriptor,
        Networking.ServiceCIDRResource.Descriptor,
        Nodes.RuntimeClassResource.Descriptor,
        Policy.PodDisruptionBudgetResource.Descriptor,
        Rbac.ClusterRoleBindingResource.Descriptor,
        Rbac.ClusterRoleResource.Descriptor,
        Rbac.RoleBindingResource.Descriptor,
        Rbac.RoleResource.Descriptor,
        Devices.DeviceClassResource.Descriptor,
        Devices.DeviceTaintRuleResource.Descriptor,
        Devices.ResourceClaimResource.Descriptor,
        Devices.ResourceClaimTemplateResource.Descriptor,
        Devices.ResourceSliceResource.Descriptor,
        Scheduling.PriorityClassResource.Descriptor,
        Storage.CSIDriverResource.Descriptor,
        Storage.CSINodeResource.Descriptor,
        Storage.CSIStorageCapacityResource.Descriptor,
        Storage.StorageClassResource.Descriptor,
        Storage.VolumeAttachmentResource.Descriptor,
        Storage.VolumeAttributesClassResource.Descriptor,
        StorageMigration.StorageVersionMigrationResource.Descriptor,
    ];

    /// <summary>Kinds the server keeps for itself: stored and cached like the others, served to no one.</summary>
    public static IReadOnlyList<ResourceDescriptor> Internal { get; } = [Services.NodePortClaim.Descriptor];

    /// <summary>The resources as a server with these features has them, including those that it does not serve.</summary>
    public static IReadOnlyList<ResourceDescriptor> For(FeatureSet features) =>
    [
        .. from resource in All
           let strategy = resource.Strategy.With(features)
           select strategy == resource.Strategy ? resource : resource with { Strategy = strategy },
    ];
}
