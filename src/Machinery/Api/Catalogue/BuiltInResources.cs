using System.Collections.Frozen;
using MiniKube.Machinery.Api.Schema;
using MiniKube.Machinery.Api.Types.AdmissionRegistration;
using MiniKube.Machinery.Api.Types.ApiExtensions;
using MiniKube.Machinery.Api.Types.ApiRegistration;
using MiniKube.Machinery.Api.Types.Apps;
using MiniKube.Machinery.Api.Types.Authentication;
using MiniKube.Machinery.Api.Types.Authorization;
using MiniKube.Machinery.Api.Types.Autoscaling;
using MiniKube.Machinery.Api.Types.Batch;
using MiniKube.Machinery.Api.Types.Certificates;
using MiniKube.Machinery.Api.Types.Coordination;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Api.Types.Devices;
using MiniKube.Machinery.Api.Types.Discovery;
using MiniKube.Machinery.Api.Types.FlowControl;
using MiniKube.Machinery.Api.Types.Networking;
using MiniKube.Machinery.Api.Types.Nodes;
using MiniKube.Machinery.Api.Types.Policy;
using MiniKube.Machinery.Api.Types.Rbac;
using MiniKube.Machinery.Api.Types.Scheduling;
using MiniKube.Machinery.Api.Types.Storage;
using MiniKube.Machinery.Api.Types.StorageMigration;

namespace MiniKube.Machinery.Api.Catalogue;

/// <summary>The resources that every server has, one row each: groups in the order of discovery, resources by name within. Group, version
/// and kind come from the record.</summary>
public static class BuiltInResources
{
    private static readonly string[] InAll = ["all"];
    private static readonly string[] InExtensions = ["api-extensions"];

    public static IReadOnlyList<ResourceType> All { get; } =
    [
        Namespaced<Binding>("bindings") with { Verbs = ResourceVerbs.CreateOnly },
        Cluster<ComponentStatus>("componentstatuses", "cs") with { Verbs = ["get", "list"] },
        Namespaced<ConfigMap>("configmaps", "cm"),
        Namespaced<Endpoints>("endpoints", "ep"),
        Namespaced<Event>("events", "ev"),
        Namespaced<LimitRange>("limitranges", "limits"),
        Cluster<Namespace>("namespaces", "ns") with
        {
            Verbs = ResourceVerbs.WithoutDeleteCollection,
            Subresources = [new("finalize") { Verbs = ["update"] }, SubresourceType.Status],
        },
        Cluster<Node>("nodes", "no") with { Subresources = [Proxy("NodeProxyOptions"), SubresourceType.Status] },
        Namespaced<PersistentVolumeClaim>("persistentvolumeclaims", "pvc") with { Subresources = [SubresourceType.Status] },
        Cluster<PersistentVolume>("persistentvolumes", "pv") with { Subresources = [SubresourceType.Status] },
        Namespaced<Pod>("pods", "po") with
        {
            Categories = InAll,
            Subresources =
            [
                new("attach") { Connects = true, Verbs = ResourceVerbs.Connect, Kind = "PodAttachOptions" },
                SubresourceType.Of<Binding>("binding") with { Verbs = ResourceVerbs.CreateOnly },
                new("ephemeralcontainers"),
                SubresourceType.Of<Eviction>("eviction") with { Verbs = ResourceVerbs.CreateOnly },
                new("exec") { Connects = true, Verbs = ResourceVerbs.Connect, Kind = "PodExecOptions" },
                new("log") { Verbs = ["get"] },
                new("portforward") { Connects = true, Verbs = ResourceVerbs.Connect, Kind = "PodPortForwardOptions" },
                Proxy("PodProxyOptions"),
                new("resize"),
                SubresourceType.Status,
            ],
        },
        Namespaced<PodTemplate>("podtemplates"),
        Namespaced<ReplicationController>("replicationcontrollers", "rc") with
        {
            Categories = InAll,
            Subresources = [Scaled, SubresourceType.Status],
        },
        Namespaced<ResourceQuota>("resourcequotas", "quota") with { Subresources = [SubresourceType.Status] },
        Namespaced<Secret>("secrets"),
        Namespaced<ServiceAccount>("serviceaccounts", "sa") with
        {
            Subresources = [SubresourceType.Of<Types.Authentication.TokenRequest>("token") with { Verbs = ResourceVerbs.CreateOnly }],
        },
        Namespaced<Service>("services", "svc") with
        {
            Categories = InAll,
            Subresources = [Proxy("ServiceProxyOptions"), SubresourceType.Status],
        },

        Cluster<MutatingAdmissionPolicy>("mutatingadmissionpolicies") with { Categories = InExtensions },
        Cluster<MutatingAdmissionPolicyBinding>("mutatingadmissionpolicybindings") with { Categories = InExtensions },
        Cluster<MutatingWebhookConfiguration>("mutatingwebhookconfigurations") with { Categories = InExtensions },
        Cluster<ValidatingAdmissionPolicy>("validatingadmissionpolicies") with
        {
            Categories = InExtensions,
            Subresources = [SubresourceType.Status],
        },
        Cluster<ValidatingAdmissionPolicyBinding>("validatingadmissionpolicybindings") with { Categories = InExtensions },
        Cluster<ValidatingWebhookConfiguration>("validatingwebhookconfigurations") with { Categories = InExtensions },
        Cluster<CustomResourceDefinition>("customresourcedefinitions", "crd", "crds") with
        {
            Categories = InExtensions,
            Subresources = [SubresourceType.Status],
        },

        Cluster<APIService>("apiservices") with { Categories = InExtensions, Subresources = [SubresourceType.Status] },

        Namespaced<ControllerRevision>("controllerrevisions"),
        Namespaced<DaemonSet>("daemonsets", "ds") with { Categories = InAll, Subresources = [SubresourceType.Status] },
        Namespaced<Deployment>("deployments", "deploy") with { Categories = InAll, Subresources = [Scaled, SubresourceType.Status] },
        Namespaced<ReplicaSet>("replicasets", "rs") with { Categories = InAll, Subresources = [Scaled, SubresourceType.Status] },
        Namespaced<StatefulSet>("statefulsets", "sts") with { Categories = InAll, Subresources = [Scaled, SubresourceType.Status] },

        Cluster<SelfSubjectReview>("selfsubjectreviews") with { Verbs = ResourceVerbs.CreateOnly },
        Cluster<TokenReview>("tokenreviews") with { Verbs = ResourceVerbs.CreateOnly },

        Namespaced<LocalSubjectAccessReview>("localsubjectaccessreviews") with { Verbs = ResourceVerbs.CreateOnly },
        Cluster<SelfSubjectAccessReview>("selfsubjectaccessreviews") with { Verbs = ResourceVerbs.CreateOnly },
        Cluster<SelfSubjectRulesReview>("selfsubjectrulesreviews") with { Verbs = ResourceVerbs.CreateOnly },
        Cluster<SubjectAccessReview>("subjectaccessreviews") with { Verbs = ResourceVerbs.CreateOnly },

        Namespaced<HorizontalPodAutoscaler>("horizontalpodautoscalers", "hpa") with
        {
            Categories = InAll,
            Subresources = [SubresourceType.Status],
        },
        Namespaced<HorizontalPodAutoscalerV1>("horizontalpodautoscalers", "hpa") with
        {
            Categories = InAll,
            Subresources = [SubresourceType.Status],
        },

        Namespaced<CronJob>("cronjobs", "cj") with { Categories = InAll, Subresources = [SubresourceType.Status] },
        Namespaced<Job>("jobs") with { Categories = InAll, Subresources = [SubresourceType.Status] },

        Cluster<CertificateSigningRequest>("certificatesigningrequests", "csr") with
        {
            Subresources = [new("approval"), SubresourceType.Status],
        },
        Cluster<ClusterTrustBundle>("clustertrustbundles"),
        Namespaced<PodCertificateRequest>("podcertificaterequests") with { Subresources = [SubresourceType.Status] },

        Namespaced<Lease>("leases"),

        Namespaced<EndpointSlice>("endpointslices"),

        Namespaced<Types.Events.Event>("events", "ev"),

        Cluster<FlowSchema>("flowschemas") with { Subresources = [SubresourceType.Status] },
        Cluster<PriorityLevelConfiguration>("prioritylevelconfigurations") with { Subresources = [SubresourceType.Status] },

        Cluster<IngressClass>("ingressclasses"),
        Namespaced<Ingress>("ingresses", "ing") with { Subresources = [SubresourceType.Status] },
        Cluster<IPAddress>("ipaddresses", "ip"),
        Namespaced<NetworkPolicy>("networkpolicies", "netpol"),
        Cluster<ServiceCIDR>("servicecidrs") with { Subresources = [SubresourceType.Status] },

        Cluster<RuntimeClass>("runtimeclasses"),

        Namespaced<PodDisruptionBudget>("poddisruptionbudgets", "pdb") with { Subresources = [SubresourceType.Status] },

        Cluster<ClusterRoleBinding>("clusterrolebindings"),
        Cluster<ClusterRole>("clusterroles"),
        Namespaced<RoleBinding>("rolebindings"),
        Namespaced<Role>("roles"),

        Cluster<DeviceClass>("deviceclasses"),
        Cluster<DeviceTaintRule>("devicetaintrules") with { Subresources = [SubresourceType.Status] },
        Namespaced<ResourceClaim>("resourceclaims") with { Subresources = [SubresourceType.Status] },
        Namespaced<ResourceClaimTemplate>("resourceclaimtemplates"),
        Cluster<ResourceSlice>("resourceslices"),

        Cluster<PriorityClass>("priorityclasses", "pc"),

        Cluster<CSIDriver>("csidrivers"),
        Cluster<CSINode>("csinodes") with { Subresources = [SubresourceType.Status] },
        Namespaced<CSIStorageCapacity>("csistoragecapacities"),
        Cluster<StorageClass>("storageclasses", "sc"),
        Cluster<VolumeAttachment>("volumeattachments") with { Subresources = [SubresourceType.Status] },
        Cluster<VolumeAttributesClass>("volumeattributesclasses", "vac"),

        Cluster<StorageVersionMigration>("storageversionmigrations") with { Subresources = [SubresourceType.Status] },
    ];

    private static readonly FrozenDictionary<SchemaNode, ResourceType> BySchema = All.ToFrozenDictionary(r => r.Schema!);

    private static SubresourceType Scaled => SubresourceType.Of<Scale>("scale");

    /// <exception cref="InvalidOperationException">The type is not the record of a resource.</exception>
    public static ResourceType Of<T>() => Cached<T>.Row ??= Of(typeof(T));

    /// <exception cref="InvalidOperationException">The type is not the record of a resource.</exception>
    public static ResourceType Of(Type record) =>
        BySchema.GetValueOrDefault(SchemaRegistry.For(record))
            ?? throw new InvalidOperationException($"{record.Name} is not a resource of the API");

    /// <summary>The resource that serves a kind; null if there is no such built-in resource.</summary>
    public static ResourceType? ForKind(string apiVersion, string kind) =>
        All.FirstOrDefault(r => r.Kind == kind && r.ApiVersion == apiVersion);

    /// <summary>Creates the row of a namespaced kind. The API server also calls it for kinds that only it uses.</summary>
    public static ResourceType Namespaced<T>(string plural, params string[] shortNames)
    {
        var schema = SchemaRegistry.For<T>();
        return new ResourceType
        {
            Group = schema.Kind!.Group,
            Version = schema.Kind.Version,
            Kind = schema.Kind.Kind,
            Plural = plural,
            ShortNames = shortNames,
            Schema = schema,
        };
    }

    /// <summary>Creates the row of a cluster-scoped kind.</summary>
    public static ResourceType Cluster<T>(string plural, params string[] shortNames) =>
        Namespaced<T>(plural, shortNames) with { Namespaced = false };

    private static SubresourceType Proxy(string options) => new("proxy") { Connects = true, Verbs = ResourceVerbs.Proxy, Kind = options };

    private static class Cached<T>
    {
        public static ResourceType? Row { get; set; }
    }
}
