using Microsoft.Extensions.Logging;
using MiniKube.ControlPlane.Scheduler.Cache;
using MiniKube.ControlPlane.Scheduler.Framework;
using MiniKube.ControlPlane.Scheduler.Metrics;
using MiniKube.ControlPlane.Scheduler.Queue;
using MiniKube.Machinery.Client.Events;

namespace MiniKube.ControlPlane.Scheduler.Cycle;

/// <summary>The parts that a scheduling loop uses.</summary>
public sealed record SchedulingParts
{
    public required SchedulingQueue Queue { get; init; }

    public required ClusterCache Cache { get; init; }

    /// <summary>The profiles by scheduler name.</summary>
    public required IReadOnlyDictionary<string, Profile> Profiles { get; init; }

    public required WaitingPods Waiting { get; init; }

    public required IPodStatusWriter Status { get; init; }

    public required IEventRecorder Events { get; init; }

    public required SchedulerMetrics Metrics { get; init; }

    public required TimeProvider Time { get; init; }

    public required ILogger Log { get; init; }

    /// <summary>Called for each pod that no node can run, before its status is written.</summary>
    internal Action<PodInfo, FilterDiagnosis>? Diagnosed { get; init; }

    /// <summary>Whether the status of a pod that waits for a volume or a device names the chosen node.</summary>
    public bool NominatesWaitingPods { get; init; } = true;

    public int PercentageOfNodesToScore { get; init; }

    public int Parallelism { get; init; } = 16;

    public Random Random { get; init; } = Random.Shared;
}
