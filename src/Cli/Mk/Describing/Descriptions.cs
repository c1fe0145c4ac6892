using System.Text.Json.Nodes;
using MiniKube.Cli.Mk.Resources;
using MiniKube.Machinery.Api;
using MiniKube.Machinery.Api.Catalogue;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Selectors;
using MiniKube.Machinery.Api.Types.Apps;
using MiniKube.Machinery.Api.Types.Batch;
using MiniKube.Machinery.Api.Types.Coordination;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Api.Types.Devices;
using MiniKube.Machinery.Api.Types.Discovery;

namespace MiniKube.Cli.Mk.Describing;

/// <summary>Chooses the form for an object's kind, and reads the other objects that the form shows.</summary>
internal static class Descriptions
{
    internal static async Task<string> OfAsync(ApiSession session, JsonObject item, ResourceType type, bool withEvents,
        DateTimeOffset now, CancellationToken cancellationToken)
    {
        var text = type.Kind switch
        {
            _ when type.Schema is null => Generic.Of(item, type), // a custom resource may have the name of a built-in kind
            "Pod" => PodDescription.Of(ApiJson.FromDocument<Pod>(item), now),
            "Node" => await NodeAsync(session, ApiJson.FromDocument<Node>(item), now, cancellationToken),
            "Deployment" => await DeploymentAsync(session, ApiJson.FromDocument<Deployment>(item), cancellationToken),
            "ReplicaSet" => await ReplicaSetAsync(session, ApiJson.FromDocument<ReplicaSet>(item), cancellationToken),
            "StatefulSet" => await StatefulSetAsync(session, ApiJson.FromDocument<StatefulSet>(item), cancellationToken),
            "DaemonSet" => await DaemonSetAsync(session, ApiJson.FromDocument<DaemonSet>(item), cancellationToken),
            "PersistentVolumeClaim" => await ClaimAsync(session, ApiJson.FromDocument<PersistentVolumeClaim>(item), now, cancellationToken),
            "CronJob" => WorkloadDescription.CronJob(ApiJson.FromDocument<CronJob>(item)),
            "Job" => WorkloadDescription.Job(ApiJson.FromDocument<Job>(item)),
            "Service" => await ServiceAsync(session, ApiJson.FromDocument<Service>(item), cancellationToken),
            "ConfigMap" => ConfigurationDescription.ConfigMap(ApiJson.FromDocument<ConfigMap>(item)),
            "Secret" => ConfigurationDescription.Secret(ApiJson.FromDocument<Secret>(item)),
            "Namespace" => ConfigurationDescription.Namespace(ApiJson.FromDocument<Namespace>(item)),
            "ServiceAccount" => ConfigurationDescription.ServiceAccount(ApiJson.FromDocument<ServiceAccount>(item)),
            "ResourceQuota" => ConfigurationDescription.Quota(ApiJson.FromDocument<ResourceQuota>(item)),
            _ => Generic.Of(item, type),
        };
        // These kinds have no events in kubectl's descriptions.
        if (!withEvents
            || type.Kind is "Secret" or "Namespace" or "ResourceQuota" or "Role" or "ClusterRole" or "RoleBinding" or "ClusterRoleBinding")
            return text.ToString();
        return text.Events(await EventsAsync(session, item, type, cancellationToken), now).ToString();
    }

    private static async Task<TabbedText> NodeAsync(ApiSession session, Node node, DateTimeOffset now, CancellationToken cancellationToken)
    {
        var name = Uri.EscapeDataString(node.Name);
        Lease? lease = null;
        try
        {
            lease = await session.GetAsync<Lease>(ApiPath.Of<Lease>("kube-node-lease", node.Name), cancellationToken);
        }
        catch (StatusException e) when (e.IsNotFound)
        {
            // The node has never sent a heartbeat.
        }

        var pods = await session.GetAsync<PodList>($"{ApiPath.Of<Pod>()}?fieldSelector=spec.nodeName%3D{name}", cancellationToken);
        return NodeDescription.Of(node, lease, pods.Items, await SlicesAsync(session, node, cancellationToken), now);
    }

    private static async Task<IReadOnlyList<ResourceSlice>> SlicesAsync(ApiSession session, Node node, CancellationToken cancellationToken)
    {
        try
        {
            var path = $"{ApiPath.Of<ResourceSlice>()}?fieldSelector=spec.nodeName%3D{Uri.EscapeDataString(node.Name)}";
            return (await session.GetAsync<ResourceSliceList>(path, cancellationToken)).Items;
        }
        catch (StatusException)
        {
            return []; // as in kubectl: the API may be switched off, or the user may not read it
        }
    }

    private static async Task<TabbedText> DeploymentAsync(ApiSession session, Deployment deployment, CancellationToken cancellationToken) =>
        WorkloadDescription.Deployment(deployment, await OwnedObjects.ReplicaSetsAsync(session, deployment, cancellationToken));

    private static async Task<TabbedText> ReplicaSetAsync(ApiSession session, ReplicaSet set, CancellationToken cancellationToken) =>
        WorkloadDescription.ReplicaSet(set, await OwnedObjects.PodsAsync(session, set, cancellationToken));

    private static async Task<TabbedText> StatefulSetAsync(ApiSession session, StatefulSet set, CancellationToken cancellationToken) =>
        WorkloadDescription.StatefulSet(set, await OwnedObjects.PodsAsync(session, set, cancellationToken));

    private static async Task<TabbedText> DaemonSetAsync(ApiSession session, DaemonSet set, CancellationToken cancellationToken) =>
        WorkloadDescription.DaemonSet(set, await OwnedObjects.PodsAsync(session, set, cancellationToken));

    private static async Task<TabbedText> ClaimAsync(ApiSession session, PersistentVolumeClaim claim, DateTimeOffset now,
        CancellationToken cancellationToken) =>
            ClaimDescription.Of(claim, (await session.GetAsync<PodList>(ApiPath.Of<Pod>(claim.Namespace), cancellationToken)).Items, now);

    private static async Task<TabbedText> ServiceAsync(ApiSession session, Service service, CancellationToken cancellationToken)
    {
        var path = $"{ApiPath.Of<EndpointSlice>(service.Namespace)}?labelSelector=kubernetes.io%2Fservice-name%3D{service.Name}";
        return ServiceDescription.Of(service, (await session.GetAsync<EndpointSliceList>(path, cancellationToken)).Items);
    }

    private static async Task<IReadOnlyList<Event>> EventsAsync(ApiSession session, JsonObject item, ResourceType type,
        CancellationToken cancellationToken)
    {
        var metadata = ApiJson.FromDocument<ObjectMeta>(item["metadata"]!);
        var name = FieldSelector.Equal("involvedObject.name", metadata.Name ?? "");
        // Some components report about a node with its name as the uid.
        var selector = type.Kind == "Node" ? $"{name},involvedObject.kind=Node" : $"{name},involvedObject.uid={metadata.Uid}";
        // Any tenant can write an Event about a node, but only one that names the tenant's namespace.
        selector += $",involvedObject.namespace={metadata.Namespace}";
        var path = ApiPath.Of<Event>(metadata.Namespace);
        var events = await session.GetAsync<EventList>($"{path}?fieldSelector={Uri.EscapeDataString(selector)}", cancellationToken);
        return [.. events.Items.Where(e => e.InvolvedObject?.Uid is { } uid && (uid == metadata.Uid || uid == metadata.Name))];
    }
}
