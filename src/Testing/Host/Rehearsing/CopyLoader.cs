using System.Net;
using System.Text.Json.Nodes;
using MiniKube.ControlPlane.ApiServer.Composition;
using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.ControlPlane.ApiServer.Registry;
using MiniKube.ControlPlane.ControllerManager.Controllers.DaemonSets;
using MiniKube.ControlPlane.ControllerManager.Controllers.Disruption;
using MiniKube.ControlPlane.ControllerManager.Controllers.Revisions;
using MiniKube.ControlPlane.ControllerManager.Controllers.StatefulSets;
using MiniKube.Machinery.Api.Catalogue;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Records;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Selectors;
using MiniKube.Machinery.Api.Types.Apps;
using MiniKube.Machinery.Api.Types.Batch;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Api.Types.Policy;
using MiniKube.Machinery.Api.Types.Scheduling;
using MiniKube.Machinery.Api.Types.Storage;
using MiniKube.Machinery.Cluster.Simulated;
using MiniKube.Node.Simulator.Nodes;
using MiniKube.Node.Simulator.Pods;
using KubeNode = MiniKube.Machinery.Api.Types.Core.Node;

namespace MiniKube.Testing.Host.Rehearsing;

/// <summary>Turns the objects of another cluster into the content of a store, with their UIDs, owners and placements. They bypass
/// admission, which has seen them already. Pure, apart from new UIDs.</summary>
internal sealed class CopyLoader(StorageParts storage, DateTimeOffset now)
{
    private static readonly IPNetwork SpareAddresses = IPNetwork.Parse("198.18.0.0/15");

    private readonly Dictionary<string, byte[]> _stored = new(StringComparer.Ordinal);
    private readonly Dictionary<string, KubeNode> _nodes = new(StringComparer.Ordinal);

    /// <summary>By the UID of a StatefulSet or DaemonSet, the hash that our controller gives its template.</summary>
    private readonly Dictionary<string, string> _revisions = new(StringComparer.Ordinal);
    private readonly HashSet<string> _namespaces = new(StringComparer.Ordinal);
    private readonly Dictionary<string, PodSpec> _priorities = new(StringComparer.Ordinal);
    private readonly List<PodDisruptionBudget> _budgets = [];
    private readonly List<Pod> _pods = [];
    private readonly HashSet<string> _uids = new(StringComparer.Ordinal);

    /// <summary>By their UIDs, as they are in the real cluster.</summary>
    private readonly Dictionary<string, StatefulSet> _statefulSets = new(StringComparer.Ordinal);
    private bool _hasPriorityClasses;
    private uint _addresses;

    /// <param name="documents">Pods come last.</param>
    /// <returns>The values by their keys.</returns>
    public Dictionary<string, byte[]> Load(IEnumerable<string> documents)
    {
        var valid = documents.Select(document => document.Replace(RehearsalRequest.Mask, ObjectAdapter.Hidden, StringComparison.Ordinal));
        foreach (var document in valid) Add(JsonNode.Parse(document)!.AsObject(), replaces: true);
        foreach (var budget in _budgets.ToList()) FixScale(budget);

        // A dump often lacks these two kinds, and the pods say enough about them.
        foreach (var name in _namespaces) AddMissing(new Namespace { Metadata = Named(name), Status = new() { Phase = "Active" } });

        // If the dump has priority classes, one that it lacks was deleted, and the real cluster refuses new pods too.
        if (_hasPriorityClasses) return _stored;
        foreach (var (name, pod) in _priorities)
            AddMissing(new PriorityClass { Metadata = Named(name), Value = pod.Priority ?? 0, PreemptionPolicy = pod.PreemptionPolicy });
        return _stored;
    }

    private static ObjectMeta Named(string name) => new() { Name = name };

    private void AddMissing<T>(T missing)
        where T : IKubeObject
    {
        var document = ApiJson.ToDocument(missing);
        (document["apiVersion"], document["kind"]) = (BuiltInResources.Of<T>().ApiVersion, BuiltInResources.Of<T>().Kind);
        Add(document, replaces: false);
    }

    private void Add(JsonObject document, bool replaces)
    {
        var kind = (string?)document["kind"];
        var (resource, copied) = (storage.BuiltIn.First(r => r.Kind == kind), new ApiObject(document));
        var key = storage.Keys.Key(resource, copied.Metadata.Namespace, copied.Metadata.Name);
        if (!replaces && _stored.ContainsKey(key)) return;
        copied.Metadata.Remove("resourceVersion");
        if (copied.Metadata.Uid is null or "") copied.Metadata.Uid = Guid.NewGuid().ToString();
        DocumentRules.Default(resource, copied);
        _hasPriorityClasses |= kind == "PriorityClass";
        _uids.Add(copied.Metadata.Uid);
        if (resource.Namespaced) _namespaces.Add(copied.Metadata.Namespace);
        if (IsWanted(kind, copied)) _stored[key] = Adapt(kind, copied) is { } adapted ? ApiJson.Serialize(adapted) : copied.Json;
    }

    /// <summary>Without their variables, the templates of old ReplicaSets could pass for the current one.</summary>
    private bool IsWanted(string? kind, ApiObject copied) => kind switch
    {
        "Pod" when copied.As<Pod>() is { IsTerminal: true } ended => BreaksBudget(ended),
        "Pod" => copied.As<Pod>() is { IsTerminal: false, Spec: { } spec } pod && (spec.NodeName is not { Length: > 0 } name
            ? !pod.IsBeingDeleted
            : _nodes.TryGetValue(name, out var node) && !(pod.IsBeingDeleted && node.IsReady)),
        "ReplicaSet" => copied.As<ReplicaSet>().Spec?.Replicas > 0,
        "Job" => copied.As<Job>().Status?.Conditions?.Any(c => c is { Type: "Complete" or "Failed", Status: "True" }) != true,
        _ => true,
    };

    /// <summary>A budget that counts replicas allows no eviction while it selects a pod whose controller has no scale, even a pod that has
    /// finished. No other finished pod matters.</summary>
    private bool BreaksBudget(Pod ended) => ended is { IsBeingDeleted: false, ControllerRef.Kind: "Job" or "DaemonSet" }
        && _budgets.Exists(b =>
            b.Namespace == ended.Namespace && DisruptionPlan.NeedsScale(b) && Selector.From(b.Spec?.Selector).Matches(ended.Labels));

    /// <summary>An observed generation is removed, so that it shows when the controller has seen the object.</summary>
    private IKubeObject? Adapt(string? kind, ApiObject copied) => kind switch
    {
        "Node" => Adapt(copied.As<KubeNode>()),
        "Pod" => Adapt(copied.As<Pod>()),
        "Deployment" when copied.As<Deployment>() is { Spec: { } spec } owner => owner with
        {
            Spec = spec with { Template = ObjectAdapter.Template(spec.Template), MinReadySeconds = default },
            Status = (owner.Status ?? new()) with { ObservedGeneration = null },
        },
        "ReplicaSet" when copied.As<ReplicaSet>() is { Spec: { } spec } owner =>
            owner with { Spec = spec with { Template = ObjectAdapter.Template(spec.Template), MinReadySeconds = default } },
        "ReplicationController" when copied.As<ReplicationController>() is { Spec: { } spec } owner =>
            owner with { Spec = spec with { Template = ObjectAdapter.Template(spec.Template), MinReadySeconds = default } },
        "StatefulSet" when copied.As<StatefulSet>() is { Spec: { } spec } owner => owner with
        {
            Spec = spec with { Template = Revise(owner, spec.Template), MinReadySeconds = default },
            Status = new(),
        },
        "DaemonSet" when copied.As<DaemonSet>() is { Spec: { } spec } owner => owner with
        {
            Spec = spec with { Template = Revise(owner, spec.Template), MinReadySeconds = default },
            Status = new(),
        },
        "Job" when copied.As<Job>() is { Spec: { } spec } owner =>
            owner with { Spec = spec with { Template = ObjectAdapter.Template(spec.Template), ActiveDeadlineSeconds = null } },
        "PodDisruptionBudget" => Adapt(copied.As<PodDisruptionBudget>()),
        "StorageClass" => ObjectAdapter.Class(copied.As<StorageClass>()),
        "Service" => ObjectAdapter.Service(copied.As<Service>()),
        _ => null,
    };

    private KubeNode Adapt(KubeNode node) => _nodes[node.Name] = ObjectAdapter.Node(node, NewAddress());

    /// <summary>Its condition shows when the controller has seen it. After a failure, the controller sets no observed generation.</summary>
    private PodDisruptionBudget Adapt(PodDisruptionBudget budget)
    {
        _budgets.Add(budget);
        return budget with { Status = new() { ObservedGeneration = budget.Metadata?.Generation } };
    }

    /// <summary>The copy cannot ask an operator for its number of replicas. So a budget that depends on that number gets the count that it
    /// has in the real cluster, unless it fails there too.</summary>
    private void FixScale(PodDisruptionBudget budget)
    {
        if (!DisruptionPlan.NeedsScale(budget) || DisruptionPlan.FailureOf(budget) is not null) return;
        var selector = Selector.From(budget.Spec?.Selector);
        var pods = _pods.FindAll(pod => pod.Namespace == budget.Namespace && selector.Matches(pod.Labels));
        if (!pods.Exists(pod => pod.ControllerRef is { Kind: not ("Job" or "DaemonSet") } owner && !_uids.Contains(owner.Uid))) return;

        var status = budget.Status is { ExpectedPods: > 0 } real ? real : DisruptionPlan.Status(budget, pods, pods.Count, now);
        var counted = budget with { Spec = budget.Spec! with { MinAvailable = status.DesiredHealthy, MaxUnavailable = null } };
        if (budget.Spec.MinAvailable is null)
            counted = counted with { Metadata = ObjectAdapter.Marked(budget.Metadata!, ObjectAdapter.Counted) };
        Add(ApiJson.ToDocument(counted), replaces: true);
    }

    /// <summary>ControllerRevisions are not copied, so all pods of a set count as up to date.</summary>
    private PodTemplateSpec Revise(IKubeObject owner, PodTemplateSpec? copied)
    {
        var template = ObjectAdapter.Template(copied);
        if (owner is StatefulSet set) _statefulSets[set.Uid] = set;
        _revisions[owner.Uid] = RevisionPlan.FirstPodLabel(owner, template);
        return template;
    }

    private Pod Adapt(Pod copied)
    {
        // Without a node, a finished pod is seen only by its budget.
        if (copied.IsTerminal) return copied with { Spec = copied.Spec! with { NodeName = null } };
        if (copied.Spec!.PriorityClassName is { Length: > 0 } priority) _priorities[priority] = copied.Spec;
        var pod = ObjectAdapter.Pod(copied);
        _pods.Add(pod);
        if (_statefulSets.TryGetValue(pod.ControllerRef?.Uid ?? "", out var set) && IsOutdated(pod, set))
        {
            pod = pod with { Metadata = ObjectAdapter.Marked(pod.Metadata!, ObjectAdapter.Outdated) };
            if (StatefulSetPlan.IsReplacedByUpdate(set, pod))
                pod = pod with { Metadata = ObjectAdapter.Marked(pod.Metadata, ObjectAdapter.ReplacedByUpdate) };
        }

        if (_revisions.TryGetValue(pod.ControllerRef?.Uid ?? "", out var hash))
            pod = pod with { Metadata = pod.Metadata! with { Labels = ObjectAdapter.With(pod.Labels, DaemonPods.HashLabel, hash) } };
        var status = (pod.Status ?? new()) with { Conditions = null, NominatedNodeName = null, Phase = PodPhase.Pending };
        if (pod.Spec!.NodeName is not { Length: > 0 } node) return pod with { Status = status };
        if (!_nodes[node].IsReady) return pod;
        return RunningPods.Started(pod with { Status = status with { PodIP = NewAddress() } }, _nodes[node].InternalIPs.First(), now);
    }

    private static bool IsOutdated(Pod pod, StatefulSet set) =>
        set.Status?.UpdateRevision is { Length: > 0 } newest && pod.Labels.GetValueOrDefault(DaemonPods.HashLabel, newest) != newest;

    private string NewAddress() => NodeAddresses.At(SpareAddresses, ++_addresses).ToString();
}
