using MiniKube.ControlPlane.Scheduler.Framework;
using MiniKube.ControlPlane.Scheduler.Queue;
using MiniKube.Machinery.Hosting.Metrics;

namespace MiniKube.ControlPlane.Scheduler.Metrics;

/// <summary>The metrics of the scheduler. They have kube-scheduler's names.</summary>
public sealed class SchedulerMetrics
{
    private static readonly double[] Seconds = MetricRegistry.ExponentialBuckets(0.001, 2, 15);
    private static readonly double[] LongSeconds = MetricRegistry.ExponentialBuckets(0.01, 2, 20);

    // Unlike Kubernetes, with bounds at whole seconds too, because those series have been released.
    private static readonly double[] AttemptSeconds = [.. Seconds.Concat([1, 2, 4, 8, 16]).Order()];
    private readonly Histogram _algorithm;
    private readonly Histogram _extensionPoints;
    private readonly Counter _attempts;
    private readonly Histogram _duration;
    private readonly Histogram _untilScheduled;
    private readonly Histogram _attemptsPerPod;
    private readonly Counter _preemptions;
    private readonly Histogram _victims;
    private readonly Counter _claimCreates;

    public SchedulerMetrics(MetricRegistry registry)
    {
        Registry = registry;
        _algorithm = registry.Histogram("scheduler_scheduling_algorithm_duration_seconds", "Time to choose a node for a pod.", Seconds);
        _extensionPoints = registry.Histogram("scheduler_framework_extension_point_duration_seconds",
            "Time that all plugins of an extension point took.", MetricRegistry.ExponentialBuckets(0.0001, 2, 12),
            "extension_point", "status", "profile");
        _attempts = registry.Counter("scheduler_schedule_attempts_total", "Number of attempts to schedule pods, by the result.", "result",
            "profile");
        _duration = registry.Histogram("scheduler_scheduling_attempt_duration_seconds",
            "Scheduling attempt latency in seconds (scheduling algorithm + binding).", AttemptSeconds, "result", "profile");
        _untilScheduled = registry.Histogram("scheduler_pod_scheduling_sli_duration_seconds",
            "Latency from when a pod enters the scheduling queue until it is bound, in seconds.", LongSeconds, "attempts");
        _attemptsPerPod = registry.Histogram("scheduler_pod_scheduling_attempts", "Number of attempts to successfully schedule a pod.",
            [1, 2, 4, 8, 16]);
        _preemptions = registry.Counter("scheduler_preemption_attempts_total", "Total preemption attempts in the cluster till now.");
        _victims = registry.Histogram("scheduler_preemption_victims", "Number of selected preemption victims.", [1, 2, 4, 8, 16, 32, 64]);
        _claimCreates = registry.Counter("scheduler_resourceclaim_creates_total",
            "Requests to create a claim for extended resources, by the result.", "status");
    }

    public MetricRegistry Registry { get; }

    public void Attempted(string result, string profile, TimeSpan took)
    {
        _attempts.With(result, profile).Increment();
        _duration.With(result, profile).Observe(took.TotalSeconds);
    }

    public void Scheduled(int attempts, TimeSpan since)
    {
        _attemptsPerPod.Observe(attempts);
        _untilScheduled.With(attempts > 15 ? "16+" : attempts.ToString(System.Globalization.CultureInfo.InvariantCulture)).Observe(
            since.TotalSeconds);
    }

    public void Searched(TimeSpan took) => _algorithm.Observe(took.TotalSeconds);

    public ExtensionPointTimer TimerFor(string profile, TimeProvider time) => new(_extensionPoints, profile, time);

    public void PreemptionAttempted() => _preemptions.Increment();

    internal void ClaimCreated(string status) => _claimCreates.With(status).Increment();

    public void Preempted(int victims) => _victims.Observe(victims);

    /// <summary>Adds metrics for the number of pods in each part of the queue.</summary>
    public void Watch(SchedulingQueue queue)
    {
        var incoming = Registry.Counter("scheduler_queue_incoming_pods_total", "Pods that entered a part of the queue, by the cause.",
            "queue", "event");
        queue.Entered = (place, cause) => incoming.With(place switch
        {
            QueuePlace.Active => "active",
            QueuePlace.Backoff => "backoff",
            _ => "unschedulable",
        }, cause).Increment();
        Pending("active", QueuePlace.Active);
        Pending("backoff", QueuePlace.Backoff);
        Pending("unschedulable", QueuePlace.Unschedulable);
        Pending("gated", QueuePlace.Gated);

        void Pending(string name, QueuePlace place) =>
            Registry.Observe("scheduler_pending_pods", "Number of pending pods, by the queue type.", "queue", name,
                () => queue.Count(place));
    }
}
