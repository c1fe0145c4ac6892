using System.Text.Json.Nodes;
using MiniKube.Cli.Mk.Resources;
using MiniKube.Machinery.Api.Catalogue;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Records;
using MiniKube.Machinery.Api.Types.Apps;
using MiniKube.Machinery.Api.Types.Batch;
using MiniKube.Machinery.Api.Types.Certificates;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Api.Types.Discovery;
using MiniKube.Machinery.Api.Types.Networking;
using MiniKube.Machinery.Api.Types.Policy;
using MiniKube.Machinery.Api.Types.Rbac;
using MiniKube.Machinery.Api.Types.Scheduling;
using MiniKube.Machinery.Api.Types.Storage;

namespace MiniKube.Cli.Mk.Describing;

/// <summary>Chooses the form for an object's kind. Kinds without a form of their own are shown member by member.</summary>
internal static class Descriptions
{
    private static readonly string[] WithoutEvents =
        ["Secret", "Namespace", "ResourceQuota", "LimitRange", "NetworkPolicy", "Role", "ClusterRole", "RoleBinding", "ClusterRoleBinding"];

    internal static async Task<string> OfAsync(ApiSession session, JsonObject item, ResourceType type, bool withEvents,
        DateTimeOffset now, CancellationToken cancellationToken)
    {
        var related = new RelatedObjects(session, cancellationToken);
        var kind = type.Schema is null ? "" : type.Kind; // a custom resource may have the name of a built-in kind
        var text = Alone(kind, item, now) ?? await WithRelatedAsync(kind, item, related, now) ?? Generic.Of(item, type);
        if (withEvents && !WithoutEvents.Contains(kind))
            text.Events(await related.EventsAsync(ApiJson.FromDocument<ObjectMeta>(item["metadata"]!), type), now);
        return text.ToString();
    }

    private static TabbedText? Alone(string kind, JsonObject item, DateTimeOffset now)
    {
        T As<T>() => ApiJson.FromDocument<T>(item);
        return kind switch
        {
            "Pod" => PodDescription.Of(As<Pod>(), now),
            "CronJob" => WorkloadDescription.CronJob(As<CronJob>()),
            "Job" => WorkloadDescription.Job(As<Job>()),
            "ConfigMap" => ConfigurationDescription.ConfigMap(As<ConfigMap>()),
            "Secret" => ConfigurationDescription.Secret(As<Secret>()),
            "ServiceAccount" => ConfigurationDescription.ServiceAccount(As<ServiceAccount>()),
            "ResourceQuota" => NamespaceDescription.Quota(As<ResourceQuota>()),
            "LimitRange" => NamespaceDescription.LimitRange(As<LimitRange>()),
            "Endpoints" => AddressDescription.Endpoints(As<Endpoints>()),
            "EndpointSlice" => AddressDescription.Slice(As<EndpointSlice>()),
            "ServiceCIDR" => AddressDescription.Range(As<ServiceCIDR>()),
            "IPAddress" => AddressDescription.Address(As<IPAddress>()),
            "IngressClass" => IngressDescription.Class(As<IngressClass>()),
            "NetworkPolicy" => NetworkPolicyDescription.Of(As<NetworkPolicy>()),
            "PersistentVolume" => StorageDescription.Volume(As<PersistentVolume>(), now),
            "StorageClass" => StorageDescription.Class(As<StorageClass>()),
            "VolumeAttributesClass" => StorageDescription.AttributesClass(As<VolumeAttributesClass>()),
            "CSINode" => StorageDescription.CsiNode(As<CSINode>()),
            "PodDisruptionBudget" => SchedulingDescription.Budget(As<PodDisruptionBudget>()),
            "PriorityClass" => SchedulingDescription.Priority(As<PriorityClass>()),
            "CertificateSigningRequest" => SigningRequestDescription.Of(As<CertificateSigningRequest>()),
            "Role" when As<Role>() is var role => AccessDescription.Role(role, role.Rules),
            "ClusterRole" when As<ClusterRole>() is var role => AccessDescription.Role(role, role.Rules),
            "RoleBinding" when As<RoleBinding>() is var b => AccessDescription.Binding(b, b.RoleRef, b.Subjects),
            "ClusterRoleBinding" when As<ClusterRoleBinding>() is var b => AccessDescription.Binding(b, b.RoleRef, b.Subjects),
            _ => null,
        };
    }

    private static async Task<TabbedText?> WithRelatedAsync(string kind, JsonObject item, RelatedObjects related, DateTimeOffset now)
    {
        T As<T>() => ApiJson.FromDocument<T>(item);
        return kind switch
        {
            "Node" when As<Node>() is var node => NodeDescription.Of(
                node, await related.LeaseAsync(node), await related.PodsOnAsync(node), await related.DevicesAsync(node), now),
            "Namespace" when As<Namespace>() is var ns =>
                NamespaceDescription.Of(ns, await related.QuotasAsync(ns), await related.LimitRangesAsync(ns)),
            "Deployment" when As<Deployment>() is var owner => WorkloadDescription.Deployment(owner, await related.ReplicaSetsAsync(owner)),
            "ReplicaSet" when As<ReplicaSet>() is var set =>
                WorkloadDescription.ReplicaSet(set, await related.PodsAsync(set).OrErrorAsync()),
            "ReplicationController" when As<ReplicationController>() is var controller =>
                WorkloadDescription.ReplicationController(controller, await related.PodsAsync(controller)),
            "StatefulSet" when As<StatefulSet>() is var set => WorkloadDescription.StatefulSet(set, await related.PodsAsync(set)),
            "DaemonSet" when As<DaemonSet>() is var set => WorkloadDescription.DaemonSet(set, await related.PodsAsync(set)),
            "HorizontalPodAutoscaler" => AutoscalerDescription.Of(await related.InVersion2Async(item)),
            "PersistentVolumeClaim" when As<PersistentVolumeClaim>() is var claim =>
                ClaimDescription.Of(claim, await related.PodsInAsync(claim.Namespace), now),
            "Service" when As<Service>() is var service =>
                ServiceDescription.Of(service, (await related.SlicesAsync(service.Namespace, service.Name).OrErrorAsync()).Value ?? []),
            "Ingress" when As<Ingress>() is var ingress => IngressDescription.Of(ingress, await related.BackendsAsync(ingress)),
            _ => null,
        };
    }
}
