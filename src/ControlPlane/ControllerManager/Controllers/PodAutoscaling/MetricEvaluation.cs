using System.Text.Json;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Quantities;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Autoscaling;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.ControlPlane.ControllerManager.Controllers.PodAutoscaling;

/// <summary>The number of replicas that one metric asks for.</summary>
/// <param name="Name">The metric, as events name it.</param>
public sealed record MetricProposal(int Replicas, string Name, MetricStatus Status);

/// <summary>What is scaled.</summary>
/// <param name="Selector">The labels of its pods.</param>
public sealed record ScaledTarget(string Namespace, int Replicas, int StatusReplicas, string Selector, IReadOnlyList<Pod> Pods);

/// <summary>Reads one metric after the other and computes what it asks for.</summary>
public sealed class MetricEvaluation(MetricsReader reader, Func<ScaleTargetReference, CancellationToken, Task<string>> resourceOf,
    ReadinessRules readiness, TimeProvider time)
{
    private const string NoPods = "no pods returned by selector while calculating replica count";

    /// <exception cref="MetricException">The metric cannot be read.</exception>
    public async Task<MetricProposal> EvaluateAsync(MetricSpec metric, ScaledTarget target, Tolerance tolerance,
        CancellationToken cancellationToken) => metric switch
        {
            { Resource: { } r } => await ResourceAsync(r.Name, null, r.Target!, target, tolerance, cancellationToken),
            { ContainerResource: { } c } => await ResourceAsync(c.Name, c.Container, c.Target!, target, tolerance, cancellationToken),
            { Pods: { } p } => await PodsAsync(p, target, tolerance, cancellationToken),
            { Object: { } o } => await ObjectAsync(o, target, tolerance, cancellationToken),
            { External: { } e } => await ExternalAsync(e, target, tolerance, cancellationToken),
            _ => throw new MetricException($"unknown metric source type \"{metric.Type}\""),
        };

    /// <summary>A metric's failure, as the event <c>FailedComputeMetricsReplicas</c> reports it.</summary>
    internal static string Summary(MetricSpec metric, MetricException failure) => metric switch
    {
        { Resource: { } r } => $"failed to get {r.Name} resource metric value: {failure.Chain}",
        { ContainerResource: { } c } => $"failed to get {c.Container} container metric value: {failure.Chain}",
        { Pods: not null } => $"failed to get pods metric value: {failure.Chain}",
        { Object: not null } => $"failed to get object metric value: {failure.Chain}",
        { External: { } e } => $"failed to get {e.Metric?.Name} external metric value: {failure.Chain}",
        _ => failure.Chain,
    };

    private async Task<MetricProposal> ResourceAsync(string resource, string? container, MetricTarget wanted, ScaledTarget target,
        Tolerance tolerance, CancellationToken cancellationToken)
    {
        var isUtilization = wanted.AverageValue is null;
        int replicas;
        MetricValueStatus value;
        try
        {
            var measures = await ReadAsync(reader.ResourceAsync(target.Namespace, resource, container, target.Selector, cancellationToken),
                why => $"unable to get metrics for resource {resource}: {why}");
            var pods = Group(measures, resource == "cpu", target);
            var goal = isUtilization
                ? new UsageTarget(wanted.AverageUtilization!.Value, PodRequests.Of(target.Pods, resource, container))
                : new UsageTarget(wanted.AverageValue!.Value.MilliValue);
            (replicas, value) = FromPods(pods, resource == "memory", goal, target, tolerance);
        }
        catch (MetricException e)
        {
            throw new MetricException($"failed to get {resource} {(isUtilization ? "utilization" : "usage")}: {e.Message}");
        }

        var source = container is null ? "resource" : "container resource";
        var name = isUtilization ? $"{resource} {source} utilization (percentage of request)" : $"{resource} resource";
        return new MetricProposal(replicas, name, container is null
            ? new MetricStatus { Type = "Resource", Resource = new ResourceMetricStatus { Name = resource, Current = value } }
            : new MetricStatus
            {
                Type = "ContainerResource",
                ContainerResource = new ContainerResourceMetricStatus { Name = resource, Container = container, Current = value },
            });
    }

    private async Task<MetricProposal> PodsAsync(PodsMetricSource source, ScaledTarget target, Tolerance tolerance,
        CancellationToken cancellationToken)
    {
        var metric = source.Metric!;
        var measures = await ReadAsync(reader.PodsAsync(target.Namespace, metric, target.Selector, cancellationToken),
            why => $"unable to get metric {metric.Name}: {why}");
        var goal = new UsageTarget(source.Target!.AverageValue!.Value.MilliValue);
        var (replicas, value) = FromPods(Group(measures, isCpu: false, target), isMemory: false, goal, target, tolerance);
        return new MetricProposal(replicas, $"pods metric {metric.Name}",
            new MetricStatus { Type = "Pods", Pods = new PodsMetricStatus { Metric = metric, Current = value } });
    }

    private MeasuredPods Group(IReadOnlyDictionary<string, PodMeasure> measures, bool isCpu, ScaledTarget target)
    {
        if (target.Pods.Count == 0) throw new MetricException(NoPods);
        var pods = MeasuredPods.Of(target.Pods, measures, isCpu, readiness, time.GetUtcNow());
        if (pods.Values.Count == 0) throw new MetricException("did not receive metrics for targeted pods (pods might be unready)");
        return pods;
    }

    private static (int Replicas, MetricValueStatus Value) FromPods(MeasuredPods pods, bool isMemory, UsageTarget goal,
        ScaledTarget target, Tolerance tolerance)
    {
        var usage = goal.Measure(pods.Values) ?? throw new MetricException("no metrics returned matched known pods");
        var average = isMemory && usage.Average % 1000 == 0
            ? Quantity.FromValue(usage.Average / 1000, QuantityFormat.BinarySi)
            : Quantity.FromMilli(usage.Average);
        return (ReplicaArithmetic.FromPods(target.Replicas, pods, goal, usage, tolerance),
            new MetricValueStatus { AverageUtilization = usage.Utilization, AverageValue = average });
    }

    private async Task<MetricProposal> ObjectAsync(ObjectMetricSource source, ScaledTarget target, Tolerance tolerance,
        CancellationToken cancellationToken)
    {
        var described = source.DescribedObject!;
        var metric = source.Metric!;
        var isAverage = source.Target is { Type: "AverageValue", AverageValue: not null };
        if (!isAverage && source.Target is not { Type: "Value", Value: not null })
            throw new MetricException("invalid object metric source: neither a value target nor an average value target was set");
        try
        {
            var value = await ReadAsync(ValueAsync(),
                why => $"unable to get metric {metric.Name}: {described.Kind} on {target.Namespace} {described.Name}/{why}");
            var (replicas, current) = FromValue(value, isAverage, source.Target!, target, tolerance);
            var status = new ObjectMetricStatus { DescribedObject = described, Metric = metric, Current = current };
            return new MetricProposal(replicas, isAverage ? ExternalName(metric) : $"{described.Kind} metric {metric.Name}",
                new MetricStatus { Type = "Object", Object = status });
        }
        catch (MetricException e) when (isAverage)
        {
            throw new MetricException(e.Message) { Chain = $"failed to get {metric.Name} object metric: {e.Message}" };
        }

        async Task<long> ValueAsync() => await reader.ObjectAsync(
            target.Namespace, await resourceOf(described, cancellationToken), described.Name, metric, cancellationToken);
    }

    private async Task<MetricProposal> ExternalAsync(ExternalMetricSource source, ScaledTarget target, Tolerance tolerance,
        CancellationToken cancellationToken)
    {
        var metric = source.Metric!;
        var isAverage = source.Target!.AverageValue is not null;
        try
        {
            var value = await ReadAsync(reader.ExternalAsync(target.Namespace, metric, cancellationToken),
                why => $"unable to get external metric {target.Namespace}/{metric.Name}/{GoText.Of(metric.Selector)}: {why}");
            var (replicas, current) = FromValue(value, isAverage, source.Target, target, tolerance);
            return new MetricProposal(replicas, ExternalName(metric),
                new MetricStatus { Type = "External", External = new ExternalMetricStatus { Metric = metric, Current = current } });
        }
        catch (MetricException e)
        {
            var subject = isAverage ? $"{metric.Name} external metric" : $"external metric {metric.Name}";
            throw new MetricException(e.Message) { Chain = $"failed to get {subject}: {e.Message}" };
        }
    }

    private static string ExternalName(MetricIdentifier metric) => $"external metric {metric.Name}({GoText.Of(metric.Selector)})";

    private static (int Replicas, MetricValueStatus Current) FromValue(double milli, bool isAverage, MetricTarget wanted,
        ScaledTarget target, Tolerance tolerance)
    {
        if (isAverage)
        {
            var share = (long)Math.Min(Math.Ceiling(milli / Math.Max(1, target.StatusReplicas)), long.MaxValue / 2);
            return (ReplicaArithmetic.FromAverage(target.StatusReplicas, milli, wanted.AverageValue!.Value.MilliValue, tolerance),
                new MetricValueStatus { AverageValue = Quantity.FromMilli(share) });
        }

        var goal = wanted.Value!.Value.MilliValue;
        if (target.Pods.Count == 0 && !tolerance.Covers(milli / goal))
            throw new MetricException($"unable to calculate ready pods: {NoPods}");
        var ready = target.Pods.Count(p => p.Status?.Phase == PodPhase.Running && p.IsReady);
        return (ReplicaArithmetic.FromValue(target.Replicas, ready, milli, goal, tolerance),
            new MetricValueStatus { Value = Quantity.FromMilli((long)Math.Min(milli, long.MaxValue / 2)) });
    }

    /// <summary>Turns every failure of a read into a <see cref="MetricException"/>. Another server's answer may have any form.</summary>
    private static async Task<T> ReadAsync<T>(Task<T> read, Func<string, string> describe)
    {
        try
        {
            return await read;
        }
        catch (Exception e) when (e is MetricException or StatusException or HttpRequestException or FormatException or JsonException
            or InvalidOperationException or KeyNotFoundException)
        {
            throw new MetricException(describe(e.Message));
        }
    }
}
