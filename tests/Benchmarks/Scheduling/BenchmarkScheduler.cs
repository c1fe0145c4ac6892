using System.Collections.Concurrent;
using System.Diagnostics;
using Microsoft.Extensions.Logging.Abstractions;
using MiniKube.ControlPlane.Scheduler;
using MiniKube.ControlPlane.Scheduler.Cache;
using MiniKube.ControlPlane.Scheduler.Configuration;
using MiniKube.ControlPlane.Scheduler.Cycle;
using MiniKube.ControlPlane.Scheduler.Framework;
using MiniKube.ControlPlane.Scheduler.Metrics;
using MiniKube.ControlPlane.Scheduler.Plugins;
using MiniKube.ControlPlane.Scheduler.Preemption;
using MiniKube.ControlPlane.Scheduler.Profiles;
using MiniKube.ControlPlane.Scheduler.Queue;
using MiniKube.ControlPlane.Scheduler.Storage;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Api.Types.Policy;
using MiniKube.Machinery.Api.Types.Storage;
using MiniKube.Machinery.Client.Events;
using MiniKube.Machinery.Client.Informers;
using MiniKube.Machinery.Hosting.Metrics;

namespace MiniKube.Benchmarks.Scheduling;

/// <summary>The scheduler with a binder that only takes time, and tells its informers what it bound.</summary>
internal sealed class BenchmarkScheduler : IPodBinder, IPreemptionWriter, IPodStatusWriter, IVolumeWriter, IEventRecorder, IDisposable
{
    private readonly TimeSpan _latency;
    private readonly int _pods;
    private readonly ClusterCache _cache = new(TimeProvider.System);
    private readonly SchedulingQueue _queue;
    private readonly TaskCompletionSource _done = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly ConcurrentDictionary<string, long> _added = new();
    private readonly ConcurrentDictionary<string, Pod> _created = new();

    public BenchmarkScheduler(TimeSpan latency, int pods)
    {
        (_latency, _pods) = (latency, pods);
        var profiles = new Dictionary<string, Profile>();
        _queue = new SchedulingQueue(new PrioritySort(), _ => profiles.GetValueOrDefault(ProfileConfiguration.DefaultName),
            new QueueOptions(), TimeProvider.System);
        profiles[ProfileConfiguration.DefaultName] = ProfileBuilder.Build(new ProfileConfiguration(), Context());
        var parts = new SchedulingParts
        {
            Queue = _queue,
            Cache = _cache,
            Profiles = profiles,
            Waiting = new WaitingPods(TimeProvider.System),
            Status = this,
            Events = this,
            Metrics = new SchedulerMetrics(new MetricRegistry()),
            Time = TimeProvider.System,
            Log = NullLogger.Instance,
        };
        Loop = new SchedulingLoop(parts);
        Watch = new ClusterWatch(parts.Cache, _queue, _ => true, NullLogger.Instance);
    }

    public SchedulingLoop Loop { get; }

    public ClusterWatch Watch { get; }

    public Task AllBound => _done.Task;

    public ConcurrentBag<TimeSpan> UntilBound { get; } = [];

    public IReadOnlyCollection<PodDisruptionBudget> Budgets => [];

    public FailedEvictions Failures { get; } = new(TimeProvider.System);

    public void Add(Pod pod)
    {
        _added[pod.Uid] = Stopwatch.GetTimestamp();
        _created[pod.Uid] = pod;
        Watch.PodAdded(PodInfo.Of(pod));
    }

    public async Task BindAsync(PodInfo pod, string node, CancellationToken cancellationToken)
    {
        if (_latency > TimeSpan.Zero) await Task.Delay(_latency, cancellationToken);
        UntilBound.Add(Stopwatch.GetElapsedTime(_added[pod.Uid]));
        var shown = _created[pod.Uid];
        Watch.PodUpdated(pod, PodInfo.Of(shown with { Spec = shown.Spec! with { NodeName = node } }));
        if (UntilBound.Count == _pods) _done.TrySetResult();
    }

    public Task EvictAsync(IReadOnlyList<PodInfo> victims, PodInfo preemptor, string node, CancellationToken cancellationToken) =>
        Task.CompletedTask;

    public Task WithdrawAsync(PodInfo nominated, CancellationToken cancellationToken) => Task.CompletedTask;

    public Task ReserveAsync(PersistentVolume volume, CancellationToken cancellationToken) => Task.CompletedTask;

    public Task ProvisionAsync(PersistentVolumeClaim claim, CancellationToken cancellationToken) => Task.CompletedTask;

    public void Unscheduled(PodInfo pod, string reason, string message, string? nominatedNode) =>
        _done.TrySetException(new InvalidOperationException(message));

    public void Expected(PodInfo pod, string node) => _done.TrySetException(new InvalidOperationException($"{pod.Key} waits"));

    public void Event(IKubeObject about, string type, string reason, string message)
    {
        // Nobody listens.
    }

    public void Dispose() => _queue.Dispose();

    private PluginContext Context() => new()
    {
        Binder = this,
        Preemption = this,
        Nominated = _queue.Nominated,
        NamespaceLabels = _ => new Dictionary<string, string>(),
        Storage = new StorageObjects
        {
            Cache = _cache.Storage,
            Drivers = new ObjectCache<CSIDriver>(),
            Nodes = new ObjectCache<CSINode>(),
            Capacities = new ObjectCache<CSIStorageCapacity>(),
            Attachments = new ObjectCache<VolumeAttachment>(),
        },
        Volumes = this,
        StorageChanges = new StorageSignal(),
    };
}
