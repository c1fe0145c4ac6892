using System.Text.Json.Nodes;
using MiniKube.Cli.Mk.Resources;
using MiniKube.Machinery.Api.Catalogue;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Records;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Selectors;
using MiniKube.Machinery.Api.Types.Apps;
using MiniKube.Machinery.Api.Types.Autoscaling;
using MiniKube.Machinery.Api.Types.Coordination;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Api.Types.Devices;
using MiniKube.Machinery.Api.Types.Discovery;
using MiniKube.Machinery.Api.Types.Networking;

namespace MiniKube.Cli.Mk.Describing;

/// <summary>Reads the other objects that a description shows. A refused request is an error only where it is one for kubectl.</summary>
internal sealed class RelatedObjects(ApiSession session, CancellationToken cancellationToken)
{
    public Task<Fetched<Lease>> LeaseAsync(Node node) => GetAsync<Lease>(ApiPath.Of<Lease>("kube-node-lease", node.Name)).OrErrorAsync();

    /// <returns>Null if the user may not list them.</returns>
    public async Task<IReadOnlyList<Pod>?> PodsOnAsync(Node node)
    {
        try
        {
            return (await ListAsync<PodList>(ApiPath.Of<Pod>() + On(node))).Items;
        }
        catch (StatusException e) when (e.IsForbidden)
        {
            return null;
        }
    }

    public async Task<IReadOnlyList<ResourceSlice>> DevicesAsync(Node node) =>
        (await ListAsync<ResourceSliceList>(ApiPath.Of<ResourceSlice>() + On(node)).OrErrorAsync()).Value?.Items ?? [];

    public async Task<IReadOnlyList<ResourceQuota>> QuotasAsync(Namespace ns) =>
        (await ListAsync<ResourceQuotaList>(ApiPath.Of<ResourceQuota>(ns.Name))).Items;

    public async Task<IReadOnlyList<LimitRange>> LimitRangesAsync(Namespace ns) =>
        (await ListAsync<LimitRangeList>(ApiPath.Of<LimitRange>(ns.Name))).Items;

    public async Task<IReadOnlyList<ReplicaSet>> ReplicaSetsAsync(Deployment owner) =>
        (await OwnedObjects.ReplicaSetsAsync(session, owner, cancellationToken).OrErrorAsync()).Value ?? [];

    public Task<IReadOnlyList<Pod>> PodsAsync(IKubeObject owner) => OwnedObjects.PodsAsync(session, owner, cancellationToken);

    public async Task<IReadOnlyList<Pod>> PodsInAsync(string ns) => (await ListAsync<PodList>(ApiPath.Of<Pod>(ns))).Items;

    /// <summary>The autoscaler with all its metrics, even if the user has named <c>autoscaling/v1</c>.</summary>
    public async Task<HorizontalPodAutoscaler> InVersion2Async(JsonObject item)
    {
        var metadata = ApiJson.FromDocument<ObjectMeta>(item["metadata"]!);
        return await GetAsync<HorizontalPodAutoscaler>(ApiPath.Of<HorizontalPodAutoscaler>(metadata.Namespace, metadata.Name));
    }

    public async Task<IReadOnlyList<EndpointSlice>> SlicesAsync(string ns, string service) => (await ListAsync<EndpointSliceList>(
        $"{ApiPath.Of<EndpointSlice>(ns)}?labelSelector={Uri.EscapeDataString($"{WellKnownLabels.ServiceName}={service}")}")).Items;

    public async Task<IReadOnlyDictionary<string, Fetched<BackendService>>> BackendsAsync(Ingress ingress)
    {
        Dictionary<string, Fetched<BackendService>> backends = [];
        foreach (var name in IngressDescription.ServiceNames(ingress))
            backends[name] = await BackendAsync(ingress.Namespace, name).OrErrorAsync();
        return backends;
    }

    public async Task<IReadOnlyList<Event>> EventsAsync(ObjectMeta item, ResourceType type)
    {
        var (isPod, isNode) = (type is { Group: "", Kind: "Pod" }, type is { Group: "", Kind: "Node" });
        // Any tenant can write an Event about a node, but only one that names the tenant's namespace.
        var selector = FieldSelector.Equal("involvedObject.name", item.Name ?? "").And("involvedObject.namespace", item.Namespace ?? "");
        if (!isPod) selector = selector.And("involvedObject.kind", type.Kind);
        // The kubelet reports about a static pod with its own uid, and some components about a node with its name as the uid.
        var uid = (isPod ? item.Annotations?.GetValueOrDefault(MirrorPod.Annotation) : null) ?? item.Uid;
        if (!isNode && !string.IsNullOrEmpty(uid)) selector = selector.And("involvedObject.uid", uid);
        var events = (await ListAsync<EventList>(ApiPath.Of<Event>(item.Namespace) + Query(selector)).OrErrorAsync()).Value?.Items ?? [];
        return isNode ? [.. new[] { uid, item.Name }.SelectMany(id => events.Where(e => e.InvolvedObject?.Uid == id))] : events;
    }

    private static string On(Node node) => Query(FieldSelector.Equal("spec.nodeName", node.Name));

    private static string Query(FieldSelector selector) => "?fieldSelector=" + Uri.EscapeDataString(selector.ToString());

    private async Task<BackendService> BackendAsync(string ns, string name)
    {
        var slices = await SlicesAsync(ns, name);
        return new(await GetAsync<Service>(ApiPath.Of<Service>(ns, name)), slices);
    }

    private Task<T> ListAsync<T>(string path) => session.ListAsync<T>(path, cancellationToken);

    private Task<T> GetAsync<T>(string path) => session.GetAsync<T>(path, cancellationToken);
}
