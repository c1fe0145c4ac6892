using System.Collections.Concurrent;
using System.Text.Json;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Records;
using MiniKube.Machinery.Api.Selectors;
using MiniKube.Machinery.Api.Types.Autoscaling;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Client.Informers;
using MiniKube.Machinery.Controllers;
using MiniKube.Machinery.Hosting.Features;

namespace MiniKube.ControlPlane.ControllerManager.Controllers.PodAutoscaling;

/// <summary>Adjusts the replicas of targets to their metrics, every 15 seconds.</summary>
public sealed class PodAutoscalerController : KeyedController
{
    private readonly AutoscalerFlags _flags;
    private readonly FeatureSet _features;
    private readonly ILister<HorizontalPodAutoscaler> _autoscalers;
    private readonly ILister<Pod> _pods;
    private readonly ScaleClient _scales;
    private readonly MetricEvaluation _metrics;
    private readonly ConcurrentDictionary<string, ScalingHistory> _histories = new(StringComparer.Ordinal);
    private readonly ConcurrentDictionary<string, Selector> _selectors = new(StringComparer.Ordinal);

    public PodAutoscalerController(ControllerContext context, AutoscalerFlags flags)
        : base(context, "horizontal-pod-autoscaler", workers: 5)
    {
        (_flags, _features) = (flags, context.Features);
        var autoscalers = Watch<HorizontalPodAutoscaler>();
        (_autoscalers, _pods) = (autoscalers.Lister, Watch<Pod>().Lister);
        _scales = new ScaleClient(Client, context.Time);
        _metrics = new MetricEvaluation(new MetricsReader(Client), _scales.ResourceOfAsync,
            new ReadinessRules(flags.CpuInitializationPeriod, flags.InitialReadinessDelay), context.Time);
        // The controller's own changes of the status must not start the next round.
        autoscalers.AddHandler(a => Queue.Add(a.Key), (old, now) =>
        {
            if (!HaveSameSpec(old, now)) Queue.Add(now.Key);
        }, a => Queue.Add(a.Key));
    }

    protected override async Task ReconcileAsync(string key, CancellationToken cancellationToken)
    {
        if (_autoscalers.Get(key) is not { Spec: { ScaleTargetRef: not null } spec } autoscaler)
        {
            _histories.TryRemove(key, out _);
            _selectors.TryRemove(key, out _);
            return;
        }
        try
        {
            var round = new Round(autoscaler, spec, autoscaler.Status ?? new HorizontalPodAutoscalerStatus());
            var status = await ScaleAsync(key, round, cancellationToken);
            if (!Statuses.Same(round.Status, status)) await WriteStatusAsync(round, status, cancellationToken);
        }
        catch (StatusException e) when (e.IsConflict || e.IsNotFound)
        {
            // Changed meanwhile; the next round sees it.
        }
        finally
        {
            EnqueueAfter(key, _flags.SyncPeriod);
        }
    }

    private async Task WriteStatusAsync(Round round, HorizontalPodAutoscalerStatus status, CancellationToken cancellationToken)
    {
        try
        {
            await Client.Resource<HorizontalPodAutoscaler>()
                .UpdateStatusAsync(round.Autoscaler with { Status = status }, cancellationToken);
        }
        catch (StatusException e)
        {
            Warn(round, "FailedUpdateStatus", e.Message);
        }
    }

    private sealed record Round(HorizontalPodAutoscaler Autoscaler, HorizontalPodAutoscalerSpec Spec, HorizontalPodAutoscalerStatus Status);

    private static bool HaveSameSpec(HorizontalPodAutoscaler old, HorizontalPodAutoscaler now) =>
        ReferenceEquals(old, now) || ApiJson.Serialize(old.Spec).AsSpan().SequenceEqual(ApiJson.Serialize(now.Spec));

    /// <summary>With a slow server, a round can take minutes. It must not continue for an autoscaler that was changed or deleted.</summary>
    private void ThrowIfOutdated(Round round)
    {
        if (_autoscalers.Get(round.Autoscaler.Key) is not { } now || now.Uid != round.Autoscaler.Uid
            || !HaveSameSpec(round.Autoscaler, now))
            throw ApiErrors.Conflict(new GroupResource("autoscaling", "horizontalpodautoscalers"), round.Autoscaler.Name);
    }

    /// <returns>The new status.</returns>
    private async Task<HorizontalPodAutoscalerStatus> ScaleAsync(string key, Round round, CancellationToken cancellationToken)
    {
        Scale scale;
        try
        {
            scale = await _scales.GetAsync(round.Autoscaler.Namespace, round.Spec.ScaleTargetRef!, cancellationToken);
        }
        catch (Exception e) when (e is StatusException or HttpRequestException or JsonException)
        {
            Warn(round, "FailedGetScale", e.Message);
            return round.Status.With(AutoscalerStatus.AbleToScale, false,
                new Reason("FailedGetScale", $"the HPA controller was unable to get the target's current scale: {e.Message}"), Now);
        }
        var current = scale.Spec?.Replicas ?? 0;
        _histories.TryAdd(key, ScalingHistory.Start(current, SteadyNow));
        var status = (round.Status with { CurrentReplicas = current, CurrentMetrics = null }).With(AutoscalerStatus.AbleToScale, true,
            new Reason("SucceededGetScale", "the HPA controller was able to get the target's current scale"), Now);
        if (_features.IsEnabled(Gates.HPAGeneration)) status = status with { ObservedGeneration = round.Autoscaler.Metadata?.Generation };
        if (!_features.IsEnabled(Gates.HPAScaleToZero))
            status = status with { Conditions = [.. status.Conditions!.Where(c => c.Type != AutoscalerStatus.ScaledToZero)] };
        var min = round.Spec.MinReplicas ?? 1;
        var isOwnZero = status.Conditions!.Any(c => c is { Type: AutoscalerStatus.ScaledToZero, Status: "True" });
        if (current == 0 && !(isOwnZero && (min > 0 || NeedsNoPods(round.Spec))))
            return (status with { DesiredReplicas = 0 }).With(AutoscalerStatus.ScalingActive, false,
                new Reason("ScalingDisabled", "scaling is disabled since the replica count of the target is zero"), Now);
        if (current > round.Spec.MaxReplicas)
            return await RescaleAsync(key, round, scale, status, round.Spec.MaxReplicas,
                "Current number of replicas above Spec.MaxReplicas",
                cancellationToken);
        if (current > 0 && current < min)
            return await RescaleAsync(key, round, scale, status, min, "Current number of replicas below Spec.MinReplicas",
                cancellationToken);
        return await FollowMetricsAsync(key, round, scale, status, cancellationToken);
    }

    private async Task<HorizontalPodAutoscalerStatus> FollowMetricsAsync(string key, Round round, Scale scale,
        HorizontalPodAutoscalerStatus status, CancellationToken cancellationToken)
    {
        var current = scale.Spec?.Replicas ?? 0;
        if (SelectorOf(round, scale, out var invalid) is not { } selector)
            return status.With(AutoscalerStatus.ScalingActive, false, new Reason("InvalidSelector", invalid), Now);
        _selectors[key] = selector;
        var target = new ScaledTarget(round.Autoscaler.Namespace, current, scale.Status!.Replicas, scale.Status.Selector!,
            [.. _pods.InNamespace(round.Autoscaler.Namespace).Where(p => MeasuredPods.IsReplica(p, selector))]);
        if (Ambiguity(round.Autoscaler, target) is { } problem)
        {
            RefuseSelector(round, "AmbiguousSelector", problem);
            return status.With(AutoscalerStatus.ScalingActive, false, new Reason("AmbiguousSelector", problem), Now);
        }
        var (wanted, metrics, active) = await EvaluateAsync(round, target, cancellationToken);
        ThrowIfOutdated(round);
        status = (status with { CurrentMetrics = metrics }).With(AutoscalerStatus.ScalingActive, wanted is not null, active, Now);
        if (wanted is null) return status;

        var history = _histories[key];
        var limited = new ScalingLimits(round.Spec, _flags.DownscaleStabilization, history, SteadyNow).Apply(current, wanted.Replicas);
        _histories[key] = history.Recommend(wanted.Replicas, SteadyNow);
        status = status.With(AutoscalerStatus.AbleToScale, true, limited.Stabilization, Now)
            .With(AutoscalerStatus.ScalingLimited, limited.IsLimited, limited.Limit, Now);
        var replicas = Math.Max(limited.Replicas, round.Spec.MinReplicas ?? 1);
        if (replicas == current) return status with { DesiredReplicas = current };
        var reason = wanted.Replicas.CompareTo(current) switch
        {
            > 0 => $"{wanted.Name} above target",
            < 0 => "All metrics below target",
            _ => replicas > limited.Replicas ? "Current number of replicas below Spec.MinReplicas" : "",
        };
        return await RescaleAsync(key, round, scale, status, replicas, reason, cancellationToken);
    }

    /// <summary>Records a warning event and returns null if the scale has no valid selector.</summary>
    private Selector? SelectorOf(Round round, Scale scale, out string problem)
    {
        problem = "the HPA target's scale is missing a selector";
        try
        {
            if (scale.Status?.Selector is { Length: > 0 } text) return Selector.Parse(text);
            RefuseSelector(round, "SelectorRequired", "selector is required");
        }
        catch (FormatException e)
        {
            problem = $"couldn't convert selector into a corresponding internal selector object: {LongText.Shorten(e.Message)}";
            RefuseSelector(round, "InvalidSelector", problem);
        }
        return null;
    }

    /// <summary>Autoscalers of the same pods would undo each other's work, so none of them follows its metrics.</summary>
    private string? Ambiguity(HorizontalPodAutoscaler autoscaler, ScaledTarget target)
    {
        var all = _autoscalers.InNamespace(autoscaler.Namespace)
            .Where(a => _selectors.TryGetValue(a.Key, out var selector) && target.Pods.Any(p => MeasuredPods.IsReplica(p, selector)))
            .Select(a => a.Key).Order(StringComparer.Ordinal).ToList();
        return all.Count < 2 ? null : $"pods by selector {target.Selector} are controlled by multiple HPAs: [{string.Join(' ', all)}]";
    }

    private void RefuseSelector(Round round, string reason, string message)
    {
        Warn(round, reason, message);
        Warn(round, "FailedComputeMetricsReplicas", message);
    }

    /// <summary>The highest proposal of all metrics. If some cannot be read, the others can only add replicas.</summary>
    private async Task<(MetricProposal? Wanted, IReadOnlyList<MetricStatus> Metrics, Reason Active)> EvaluateAsync(Round round,
        ScaledTarget target, CancellationToken cancellationToken)
    {
        List<MetricProposal> proposals = [];
        List<MetricStatus> statuses = [];
        Reason? failure = null;
        string? summary = null;
        var metrics = round.Spec.Metrics ?? [];
        foreach (var metric in metrics)
        {
            ThrowIfOutdated(round);
            try
            {
                var proposal = await _metrics.EvaluateAsync(metric, target, ToleranceOf(round.Spec), cancellationToken);
                proposals.Add(proposal);
                statuses.Add(proposal.Status);
            }
            catch (MetricException e)
            {
                var reason = $"FailedGet{metric.Type}Metric";
                Warn(round, reason, e.Message);
                failure ??= new Reason(reason, $"the HPA was unable to compute the replica count: {e.Message}");
                summary ??= MetricEvaluation.Summary(metric, e);
                statuses.Add(new MetricStatus { Type = "" }); // as many as there are metrics
            }
        }
        var highest = proposals.MaxBy(p => p.Replicas);
        if (highest is not null && (failure is null || highest.Replicas >= target.Replicas))
            return (highest, statuses, new Reason("ValidMetricFound",
                $"the HPA was able to successfully calculate a replica count from {highest.Name}"));
        Warn(round, "FailedComputeMetricsReplicas",
            $"invalid metrics ({metrics.Count - proposals.Count} invalid out of {metrics.Count}), first error is: {summary}");
        return (null, statuses, failure ?? new Reason("InvalidMetricSourceType", "the HPA has no metrics"));
    }

    private async Task<HorizontalPodAutoscalerStatus> RescaleAsync(string key, Round round, Scale scale,
        HorizontalPodAutoscalerStatus status,
        int replicas, string reason, CancellationToken cancellationToken)
    {
        ThrowIfOutdated(round);
        try
        {
            await _scales.UpdateAsync(round.Autoscaler.Namespace, round.Spec.ScaleTargetRef!, scale, replicas, cancellationToken);
        }
        catch (Exception e) when (e is StatusException or HttpRequestException)
        {
            Warn(round, "FailedRescale", $"New size: {replicas}; reason: {reason}; error: {e.Message}");
            return status.With(AutoscalerStatus.AbleToScale, false,
                new Reason("FailedUpdateScale", $"the HPA controller was unable to update the target scale: {e.Message}"), Now);
        }
        Events.Event(round.Autoscaler, "Normal", "SuccessfulRescale", $"New size: {replicas}; reason: {reason}");
        if (round.Spec.Behavior is not null) _histories[key] = _histories[key].Change(scale.Spec?.Replicas ?? 0, replicas, SteadyNow);
        if (_features.IsEnabled(Gates.HPAScaleToZero))
        {
            var isZero = replicas == 0 && NeedsNoPods(round.Spec);
            status = status.With(AutoscalerStatus.ScaledToZero, isZero, isZero
                ? new Reason("ScaledToZero", "the HPA controller scaled the workload to zero")
                : new Reason("NotScaledToZero", "the HPA controller did not scale the workload to zero"), Now);
        }

        return (status with { DesiredReplicas = replicas, LastScaleTime = new Time(Now) }).With(AutoscalerStatus.AbleToScale, true,
            new Reason("SucceededRescale", $"the HPA controller was able to update the target scale to {replicas}"), Now);
    }

    /// <summary>Whether a metric can be read while the target has no pods.</summary>
    private static bool NeedsNoPods(HorizontalPodAutoscalerSpec spec) => spec.Metrics?.Any(m => m.Type is "Object" or "External") == true;

    private Tolerance ToleranceOf(HorizontalPodAutoscalerSpec spec) => new(
        spec.Behavior?.ScaleUp?.Tolerance is { } up ? up.MilliValue / 1000.0 : _flags.Tolerance,
        spec.Behavior?.ScaleDown?.Tolerance is { } down ? down.MilliValue / 1000.0 : _flags.Tolerance);

    private void Warn(Round round, string reason, string message) => Events.Event(round.Autoscaler, "Warning", reason, message);
}
