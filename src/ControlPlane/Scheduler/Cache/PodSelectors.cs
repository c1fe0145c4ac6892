using MiniKube.ControlPlane.Scheduler.Framework;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Selectors;
using MiniKube.Machinery.Api.Types.Apps;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Client.Informers;

namespace MiniKube.ControlPlane.Scheduler.Cache;

/// <summary>The selectors of Services and controllers, which tell which pods belong together.</summary>
internal sealed record PodSelectors
{
    public ILister<KeptSelector<Service>> Services { get; init; } = new ObjectCache<KeptSelector<Service>>();

    public ILister<KeptSelector<ReplicationController>> Controllers { get; init; } = new ObjectCache<KeptSelector<ReplicationController>>();

    public ILister<KeptSelector<ReplicaSet>> ReplicaSets { get; init; } = new ObjectCache<KeptSelector<ReplicaSet>>();

    public ILister<KeptSelector<StatefulSet>> StatefulSets { get; init; } = new ObjectCache<KeptSelector<StatefulSet>>();

    public static PodSelectors Attach(InformerFactory informers) => new()
    {
        Services = informers.For<Service, KeptSelector<Service>>(Keep).Lister,
        Controllers = informers.For<ReplicationController, KeptSelector<ReplicationController>>(Keep).Lister,
        ReplicaSets = informers.For<ReplicaSet, KeptSelector<ReplicaSet>>(Keep).Lister,
        StatefulSets = informers.For<StatefulSet, KeptSelector<StatefulSet>>(Keep).Lister,
    };

    public static KeptSelector<Service> Keep(Service service) => new(service.Identity, new() { MatchLabels = service.Spec?.Selector });

    public static KeptSelector<ReplicationController> Keep(ReplicationController controller) =>
        new(controller.Identity, new() { MatchLabels = controller.Spec?.Selector });

    public static KeptSelector<ReplicaSet> Keep(ReplicaSet set) => new(set.Identity, set.Spec?.Selector);

    public static KeptSelector<StatefulSet> Keep(StatefulSet set) => new(set.Identity, set.Spec?.Selector);

    /// <summary>Selects the pods that have the same controller as the pod, and are behind all of its Services. Null if it has neither.
    /// </summary>
    public LabelSelector? PeersOf(PodInfo pod)
    {
        List<LabelSelector> selectors = OfController(pod) is { } owner ? [owner] : [];
        foreach (var service in Services.InNamespace(pod.Namespace))
        {
            if (service.Selector is { MatchLabels: { } exact } selector && Selector.Matches(exact, pod.Labels)) selectors.Add(selector);
        }

        if (selectors.Count == 0) return null;
        var labels = new Dictionary<string, string>(StringComparer.Ordinal);
        var exactLabels = selectors.Where(s => s.MatchLabels is not null).SelectMany(s => s.MatchLabels!);
        foreach (var (key, value) in exactLabels) labels.TryAdd(key, value);
        var expressions = selectors[0].MatchExpressions;
        return labels.Count > 0 || expressions is { Count: > 0 } ? new() { MatchLabels = labels, MatchExpressions = expressions } : null;
    }

    private LabelSelector? OfController(PodInfo pod) => pod.ControllerRef switch
    {
        { ApiVersion: "v1", Kind: "ReplicationController" } owner => Controllers.Get(pod.Namespace, owner.Name)?.Selector,
        { ApiVersion: "apps/v1", Kind: "ReplicaSet" } owner => ReplicaSets.Get(pod.Namespace, owner.Name)?.Selector,
        { ApiVersion: "apps/v1", Kind: "StatefulSet" } owner => StatefulSets.Get(pod.Namespace, owner.Name)?.Selector,
        _ => null,
    };
}

/// <summary>What the scheduler keeps of an object that selects pods.</summary>
internal sealed record KeptSelector<T>(ObjectMeta Metadata, LabelSelector? Selector) : IKubeObject
{
    public string? ApiVersion => null;

    public string Kind => typeof(T).Name;
}
