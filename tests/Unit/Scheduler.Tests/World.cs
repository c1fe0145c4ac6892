using Microsoft.Extensions.Logging.Abstractions;
using MiniKube.ControlPlane.Scheduler;
using MiniKube.ControlPlane.Scheduler.Cache;
using MiniKube.ControlPlane.Scheduler.Configuration;
using MiniKube.ControlPlane.Scheduler.Cycle;
using MiniKube.ControlPlane.Scheduler.Extenders;
using MiniKube.ControlPlane.Scheduler.Framework;
using MiniKube.ControlPlane.Scheduler.Metrics;
using MiniKube.ControlPlane.Scheduler.Plugins;
using MiniKube.ControlPlane.Scheduler.Preemption;
using MiniKube.ControlPlane.Scheduler.Profiles;
using MiniKube.ControlPlane.Scheduler.Queue;
using MiniKube.ControlPlane.Scheduler.Storage;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Apps;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Api.Types.Policy;
using MiniKube.Machinery.Client.Events;
using MiniKube.Machinery.Client.Informers;
using MiniKube.Machinery.Hosting.Metrics;

namespace MiniKube.Scheduler.Tests;

/// <summary>A scheduler without a server: what it would write is remembered, and shown back as the informers would.</summary>
internal sealed class World : IPodBinder, IPreemptionWriter, IPodStatusWriter, IEventRecorder, IDisposable
{
    private readonly SemaphoreSlim _slots = new(8);
    private readonly Dictionary<string, Profile> _profiles = [];

    public World(SchedulerConfiguration? configuration = null, IReadOnlyList<PluginRow>? plugins = null)
    {
        configuration ??= new SchedulerConfiguration();
        Queue = new SchedulingQueue(new PrioritySort(), p => _profiles.GetValueOrDefault(p.SchedulerName), configuration.Queue, Time);
        Cache = new ClusterCache(Time);
        Waiting = new WaitingPods(Time);
        Failures = new FailedEvictions(Time);
        Storage = new FakeStorage(Cache.Storage);
        Storage.Watch = new StorageWatch(Cache.Storage, Queue, Storage.Signal);
        var extenders = configuration.Extenders.Count > 0 ? new ExtenderChain(configuration.Extenders, NullLogger.Instance) : null;
        var context = Context() with { Extenders = extenders };
        foreach (var profile in configuration.Profiles)
            _profiles[profile.SchedulerName] = ProfileBuilder.Build(profile, context, plugins);
        Parts = new SchedulingParts
        {
            Queue = Queue,
            Cache = Cache,
            Profiles = _profiles,
            Waiting = Waiting,
            Status = this,
            Events = this,
            Metrics = new SchedulerMetrics(new MetricRegistry()),
            Time = Time,
            Log = NullLogger.Instance,
            Random = new Random(1),
        };
        Loop = new SchedulingLoop(Parts);
        Watch = new ClusterWatch(Cache, Queue, p => _profiles.ContainsKey(p.SchedulerName), NullLogger.Instance);
    }

    public AdjustableTime Time { get; } = new();

    public FakeStorage Storage { get; }

    public SchedulingQueue Queue { get; }

    public ClusterCache Cache { get; }

    public WaitingPods Waiting { get; }

    public SchedulingParts Parts { get; }

    public SchedulingLoop Loop { get; }

    public ClusterWatch Watch { get; }

    public Profile Profile => _profiles.Values.First();

    public System.Collections.Concurrent.ConcurrentDictionary<string, string> Bound { get; } = new();

    public System.Collections.Concurrent.ConcurrentDictionary<string, string> Expectations { get; } = new();

    public List<string> Evicted { get; } = [];

    public List<string> Withdrawn { get; } = [];

    public List<string> Messages { get; } = [];

    public List<(string Pod, string Reason, string Message, string? Nominated)> Statuses { get; } = [];

    public Func<PodInfo, Exception?> BindFails { get; set; } = _ => null;

    public Func<PodInfo, bool> EvictionFails { get; set; } = _ => false;

    public ObjectCache<KeptSelector<ReplicaSet>> ReplicaSets { get; } = new();

    public FailedEvictions Failures { get; }

    /// <summary>Bindings and evictions in the namespace <c>slow</c> wait for this.</summary>
    public TaskCompletionSource Webhook { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public IReadOnlyCollection<PodDisruptionBudget> Budgets { get; set; } = [];

    public World Nodes(params Node[] nodes)
    {
        foreach (var node in nodes) Watch.NodeAdded(Make.AsRead(node));
        return this;
    }

    /// <summary>Shows a pod and, if it waits, schedules until nothing is ready.</summary>
    public async Task<string?> ScheduleAsync(Pod pod)
    {
        Watch.PodAdded(pod);
        await DrainAsync();
        return Bound.GetValueOrDefault(pod.Name);
    }

    public async Task DrainAsync()
    {
        while (Queue.Count(QueuePlace.Active) > 0) await await ScheduleNextAsync();
    }

    /// <summary>Schedules the first pod of the queue. The returned task ends when it is bound or back in the queue.</summary>
    public async Task<Task> ScheduleNextAsync()
    {
        var next = await Queue.PopAsync(CancellationToken.None);
        return await Loop.ScheduleOneAsync(next, _slots, CancellationToken.None);
    }

    public async Task BindAsync(PodInfo pod, string node, CancellationToken cancellationToken)
    {
        if (pod.Namespace == "slow") await Webhook.Task.WaitAsync(cancellationToken);
        if (BindFails(pod) is { } error) throw error;
        cancellationToken.ThrowIfCancellationRequested();
        Bound[pod.Name] = node;
    }

    public Task EvictAsync(IReadOnlyList<PodInfo> victims, PodInfo preemptor, string node, CancellationToken cancellationToken)
    {
        Evicted.AddRange(victims.Select(v => v.Name));
        if (victims.FirstOrDefault(EvictionFails) is { } kept)
        {
            Failures.Add(kept);
            return Task.FromException(new InvalidOperationException("the eviction was refused"));
        }

        return victims.Any(v => v.Namespace == "slow") ? Webhook.Task.WaitAsync(cancellationToken) : Task.CompletedTask;
    }

    public Task WithdrawAsync(PodInfo nominated, CancellationToken cancellationToken)
    {
        Withdrawn.Add(nominated.Name);
        return Task.CompletedTask;
    }

    public void Unscheduled(PodInfo pod, string reason, string message, string? nominatedNode)
    {
        lock (Statuses) Statuses.Add((pod.Name, reason, message, nominatedNode));
    }

    public void Expected(PodInfo pod, string node) => Expectations[pod.Name] = node;

    public void Event(IKubeObject about, string type, string reason, string message)
    {
        lock (Messages) Messages.Add($"{type} {reason}: {message}");
    }

    public void Dispose()
    {
        Queue.Dispose();
        _slots.Dispose();
        (Profile.Extenders as IDisposable)?.Dispose();
    }

    public PluginContext Context() => new()
    {
        Binder = this,
        Preemption = this,
        Nominated = Queue.Nominated,
        NamespaceLabels = ns => new Dictionary<string, string> { ["kubernetes.io/metadata.name"] = ns },
        Selectors = new PodSelectors { ReplicaSets = ReplicaSets },
        Storage = Storage.Objects,
        Volumes = Storage,
        StorageChanges = Storage.Signal,
        Time = Time,
    };
}
