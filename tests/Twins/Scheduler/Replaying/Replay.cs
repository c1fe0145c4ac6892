using System.Net;
using System.Text.Json;
using System.Text.Json.Nodes;
using Microsoft.Extensions.Logging.Abstractions;
using MiniKube.ControlPlane.Scheduler.Cache;
using MiniKube.ControlPlane.Scheduler.Cycle;
using MiniKube.ControlPlane.Scheduler.Devices;
using MiniKube.ControlPlane.Scheduler.Framework;
using MiniKube.ControlPlane.Scheduler.Plugins;
using MiniKube.ControlPlane.Scheduler.Plugins.Devices;
using MiniKube.ControlPlane.Scheduler.Plugins.TopologySpread;
using MiniKube.ControlPlane.Scheduler.Profiles;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Records;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Selectors;
using MiniKube.Machinery.Api.Types.Apps;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Api.Types.Devices;
using MiniKube.Machinery.Api.Types.Policy;
using MiniKube.Machinery.Api.Types.Storage;
using MiniKube.Machinery.Client.Informers;
using MiniKube.Machinery.Client.Rest;
using MiniKube.Scheduler.Tests;
using MiniKube.Twins.Tests.Common;
using MiniKube.Twins.Tests.Scheduler.Answers;
using MiniKube.Twins.Tests.Scheduler.Inputs;
using KubeNode = MiniKube.Machinery.Api.Types.Core.Node;

namespace MiniKube.Twins.Tests.Scheduler.Replaying;

/// <summary>Asks our scheduler the questions of a scenario, in this process. After each, the cluster follows the original's answer, so one
/// difference does not cause others.</summary>
internal sealed class Replay : IAsyncDisposable
{
    private readonly World _world = new();
    private readonly DeviceCache _devices = new() { Problem = null };
    private readonly ObjectCache<KeptSelector<Service>> _services = new();
    private readonly ObjectCache<KeptSelector<ReplicationController>> _controllers = new();
    private readonly ObjectCache<KeptSelector<ReplicaSet>> _replicaSets = new();
    private readonly ObjectCache<KeptSelector<StatefulSet>> _statefulSets = new();
    private readonly Dictionary<string, JsonObject> _objects = [];
    private readonly Dictionary<PodInfo, string> _nominations = [];
    private readonly HashSet<string> _nodesWithSharedPorts = [];
    private readonly KubeClient _client =
        KubeClient.FromConfig(new() { Server = new("http://127.0.0.1:1") }, new() { Handler = new NotFound() });
    private readonly Dictionary<string, Profile> _profiles;
    private readonly NodeSearch _search;
    private int _version;

    public Replay(Scenario scenario)
    {
        var configuration = ConfigurationReader.Read(new StringReader(scenario.Configuration.ToJsonString()));
        var fence = new ClaimFence(_client.Resource<ResourceClaim>(), _devices.Claims, _world.Time, NullLogger.Instance);
        var context = _world.Context() with
        {
            NamespaceLabels = ns => Draw.Map(("team", Scenario.Teams[ns])),
            Selectors = new()
            {
                Services = _services,
                Controllers = _controllers,
                ReplicaSets = _replicaSets,
                StatefulSets = _statefulSets,
            },
            Devices = _devices,
            Claims = new ClaimWriter(_client, _devices.Claims, fence, _world.Parts.Metrics),
        };
        _profiles = configuration.Profiles.ToDictionary(p => p.SchedulerName, p => ProfileBuilder.Build(p, context));
        _search = new NodeSearch(_world.Queue.Nominated, configuration.PercentageOfNodesToScore, new Random(1));
        foreach (var item in scenario.Objects) Put(item.DeepClone().AsObject());
    }

    public ClusterSnapshot Snapshot => _world.Cache.Snapshot();

    public static async Task<List<Comparison>> CompareAsync(RecordedSeed recorded)
    {
        var scenario = ClusterInputs.Of(recorded.Seed);
        if (scenario.Digest() != recorded.Digest)
            throw new InputException($"the inputs of seed {recorded.Seed} have changed. Record again: ./mk compare scheduler --help");
        await using var replay = new Replay(scenario);
        List<Comparison> comparisons = [];
        foreach (var (question, original) in scenario.Questions.Zip(recorded.Answers))
        {
            var pod = replay.PodOf(question.Pod);
            var state = new CycleState();
            var ours = await replay.AskAsync(pod, state, original.Node);
            comparisons.Add(new Comparison(recorded.Seed, question.Name, original, ours, replay.HasTerminatingPeer(pod, state))
            {
                NodesWithForgottenPorts = [.. replay._nodesWithSharedPorts.Where(node => !replay.Snapshot.Get(node)!.HasFree(pod.Ports))],
            });
            replay.Follow(question, pod, original);
        }

        return comparisons;
    }

    public PodInfo PodOf(JsonObject pod) => PodInfo.Of(Read<Pod>(pod));

    public Profile ProfileOf(PodInfo pod) => _profiles[pod.SchedulerName];

    public async ValueTask DisposeAsync()
    {
        _world.Dispose();
        await _client.DisposeAsync();
    }

    /// <param name="chosen">The original's node, on which the devices are compared.</param>
    private async Task<Answer> AskAsync(PodInfo pod, CycleState state, string? chosen)
    {
        var profile = ProfileOf(pod);
        if (profile.PreEnqueue.Any(plugin => !plugin.PreEnqueue(pod).IsSuccess)) return new Answer { IsHeld = true };
        _world.Queue.AddOrUpdate(pod);
        var queued = await _world.Queue.PopAsync(default);
        var choice = await _search.SelectAsync(profile, state, pod, Snapshot, default);
        if (choice.Node is not null)
        {
            var scores = choice.Candidates.Index()
                .ToDictionary(node => node.Item.Name, node => choice.Totals.ElementAtOrDefault(node.Index));
            var node = chosen is not null && scores.ContainsKey(chosen) ? chosen : choice.Node;
            return new Answer { Node = choice.Node, Scores = scores, Allocations = Allocate(profile, state, pod, node) };
        }

        _world.Evicted.Clear();
        _world.Withdrawn.Clear();
        await await new SchedulingFailure(_world.Parts).NoNodeAsync(profile, state, queued, choice, default);
        return new Answer
        {
            Message = _world.Statuses[^1].Message,
            Nominated = _world.Statuses[^1].Nominated ?? pod.Status.NominatedNodeName ?? "",
            Victims = [.. _world.Evicted.Order(StringComparer.Ordinal)],
            Displaced = [.. _world.Withdrawn.Order(StringComparer.Ordinal)],
        };
    }

    private Dictionary<string, JsonObject> Allocate(Profile profile, CycleState state, PodInfo pod, string node)
    {
        foreach (var plugin in profile.Reserve.OfType<DynamicResources>()) plugin.Reserve(state, pod, node);
        var pending = state.Read<PodDevices>(DynamicResources.PluginName)?.Pending ?? [];
        pending.ForEach(_devices.Claims.Release);
        return pending.ToDictionary(
            p => DeviceClaims.IsForExtendedResources(p.Claim) ? pod.Name : p.Claim.Name, p => ApiJson.ToDocument(p.Result));
    }

    private bool HasTerminatingPeer(PodInfo pod, CycleState state) =>
        state.Read<SpreadCounts>(PodTopologySpread.PluginName) is { } counts && Snapshot.Nodes.SelectMany(node => node.Pods)
            .Where(other => other.IsBeingDeleted && other.Priority < pod.Priority && other.Namespace == pod.Namespace)
            .Any(other => counts.Constraints.Any(c => c.Selector?.Matches(other.Labels) == true));

    private void Follow(Question question, PodInfo pod, Answer original)
    {
        _world.Queue.Remove(pod.Uid);
        if (original.Node is not null && !Snapshot.Get(original.Node)!.HasFree(pod.Ports)) _nodesWithSharedPorts.Add(original.Node);
        foreach (var (name, allocation) in original.Allocations)
        {
            var claim = name == pod.Name ? Draw.Object("ResourceClaim", name, pod.Namespace, new { }) : _objects[$"ResourceClaim {name}"];
            var reservedFor = new[] { new { resource = "pods", name = pod.Name, uid = pod.Uid } };
            claim["status"] = Draw.Json(new { allocation, reservedFor });
            Put(claim);
        }

        foreach (var other in _nominations.Keys.Where(other => original.Displaced.Contains(other.Name))) _nominations[other] = "";
        if (question.Stays && original.Nominated.Length > 0) _nominations[pod] = original.Nominated;
        foreach (var (other, node) in _nominations) _world.Queue.Nominated.Set(other, node);
        if (!question.Stays) return;
        if (original.Node is not null) Put(question.RunningOn(original.Node));
        foreach (var victim in original.Victims.Select(name => _objects[$"Pod {name}"]))
        {
            if (victim["metadata"]!["deletionTimestamp"] is null) ClusterInputs.Terminate(victim, isPreempted: true);
            Put(victim);
        }
    }

    private void Put(JsonObject item)
    {
        _objects[$"{item["kind"]} {item["metadata"]!["name"]}"] = item;
        switch ((string)item["kind"]!)
        {
            case "Node": _world.Watch.NodeAdded(Read<KubeNode>(item)); break;
            case "Pod": _world.Watch.PodAdded(PodOf(item)); break;
            case "Service": _services.Set(PodSelectors.Keep(Read<Service>(item))); break;
            case "ReplicationController": _controllers.Set(PodSelectors.Keep(Read<ReplicationController>(item))); break;
            case "ReplicaSet": _replicaSets.Set(PodSelectors.Keep(Read<ReplicaSet>(item))); break;
            case "StatefulSet": _statefulSets.Set(PodSelectors.Keep(Read<StatefulSet>(item))); break;
            case "PodDisruptionBudget": _world.Budgets = [.. _world.Budgets, Read<PodDisruptionBudget>(item)]; break;
            case "StorageClass": _world.Storage.Put(Read<StorageClass>(item)); break;
            case "CSIDriver": _world.Storage.Put(Read<CSIDriver>(item)); break;
            case "CSINode": _world.Storage.Put(Read<CSINode>(item)); break;
            case "CSIStorageCapacity": _world.Storage.Put(Read<CSIStorageCapacity>(item)); break;
            case "VolumeAttachment": _world.Storage.Put(Read<VolumeAttachment>(item)); break;
            case "PersistentVolume": _world.Storage.Put(Read<PersistentVolume>(item)); break;
            case "PersistentVolumeClaim": _world.Storage.Put(Read<PersistentVolumeClaim>(item)); break;
            case "ResourceClaim": _devices.Claims.Apply(Read<ResourceClaim>(item), isDeleted: false); break;
            case "ResourceSlice": _devices.Slices = _devices.Slices.With(Read<ResourceSlice>(item)); break;
            default: _devices.SetClasses(_devices.Classes.Values.Append(Read<DeviceClass>(item)).ToDictionary(c => c.Name)); break;
        }
    }

    /// <summary>Adds the metadata that a server would, and leaves out what the scheduler does not read.</summary>
    private T Read<T>(JsonObject item)
        where T : class, IKubeObject
    {
        var metadata = item["metadata"]!;
        metadata["uid"] = (string?)metadata["name"];
        metadata["resourceVersion"] = $"{++_version}";
        metadata["generation"] ??= 1;
        return NeededFields.Reader.Read<T>(JsonSerializer.SerializeToUtf8Bytes(item));
    }

    /// <summary>Lets the release of a claim end at once.</summary>
    private sealed class NotFound : HttpMessageHandler
    {
        protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken) =>
            Task.FromResult(new HttpResponseMessage(HttpStatusCode.NotFound)
            {
                Content = new StringContent(
                    """{"kind":"Status","status":"Failure","reason":"NotFound","code":404}""", null, "application/json"),
            });
    }
}
