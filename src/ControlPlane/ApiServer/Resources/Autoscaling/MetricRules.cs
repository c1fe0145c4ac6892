using MiniKube.ControlPlane.ApiServer.Requests.Validation;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Types.Autoscaling;

namespace MiniKube.ControlPlane.ApiServer.Resources.Autoscaling;

/// <summary>Rules for the metrics of a HorizontalPodAutoscaler: the member that the type names must be set, and no other.</summary>
internal static class MetricRules
{
    private static readonly string[] Types = ["ContainerResource", "External", "Object", "Pods", "Resource"];

    public static void Check(MetricSpec metric, FieldPath path, FieldErrors errors)
    {
        errors.RequireText(path.Child("type"), metric.Type, "must specify a metric source type");
        if (!Types.Contains(metric.Type))
            errors.NotSupported(path.Child("type"), metric.Type, Types);
        (string Type, string Member, object? Value)[] sources =
        [
            ("Object", "object", metric.Object), ("External", "external", metric.External), ("Pods", "pods", metric.Pods),
            ("Resource", "resource", metric.Resource), ("ContainerResource", "containerResource", metric.ContainerResource),
        ];
        var given = sources.Where(s => s.Value is not null).ToList();
        if (given.Count > 0)
            CheckSource(given[0].Value, path.Child(given[0].Member), errors);
        foreach ((_, string member, _) in sources.Where(s => s.Type == metric.Type && s.Value is null))
            errors.Required(path.Child(member), "must populate information for the given metric source");
        foreach ((_, string member, _) in given.Where(s => given.Count > 1 && s.Type != metric.Type))
            errors.Forbidden(path.Child(member), "must populate the given metric source only");
    }

    private static void CheckSource(object? source, FieldPath path, FieldErrors errors)
    {
        FieldPath target = path.Child("target");
        switch (source)
        {
            case ResourceMetricSource resource:
                errors.RequireText(path.Child("name"), resource.Name, "must specify a resource name");
                CheckResourceTarget(resource.Target, target, errors);
                break;
            case ContainerResourceMetricSource container:
                errors.RequireText(path.Child("name"), container.Name, "must specify a resource name");
                errors.RequireText(path.Child("container"), container.Container, "must specify a container");
                CheckResourceTarget(container.Target, target, errors);
                break;
            case PodsMetricSource pods:
                CheckMetric(pods.Metric, pods.Target, path, errors);
                if (pods.Target?.AverageValue is null)
                    errors.Required(target.Child("averageValue"), "must specify a positive target averageValue");
                break;
            case ObjectMetricSource of:
                // Any object can have a metric, also one of the core group.
                AutoscalerRules.CheckTarget(of.DescribedObject is { } described ? described with { ApiVersion = "any/v1" } : null,
                    path.Child("describedObject"), errors);
                CheckMetric(of.Metric, of.Target, path, errors);
                if (of.Target is null or { Value: null, AverageValue: null })
                    errors.Required(target.Child("averageValue"), "must set either a target value or averageValue");
                break;
            case ExternalMetricSource external:
                CheckMetric(external.Metric, external.Target, path, errors);
                if (external.Target is null or { Value: null, AverageValue: null })
                    errors.Required(target.Child("averageValue"), "must set either a target value for metric or a per-pod target");
                if (external.Target is { Value: not null, AverageValue: not null })
                    errors.Forbidden(target.Child("value"), "may not set both a target value for metric and a per-pod target");
                break;
        }
    }

    private static void CheckMetric(MetricIdentifier? metric, MetricTarget? target, FieldPath path, FieldErrors errors)
    {
        FieldPath at = path.Child("metric");
        errors.RequireText(at.Child("name"), metric?.Name, "must specify a metric name");
        errors.IfSet(at.Child("name"), metric?.Name, name => Names.PathSegment(name, prefix: false));
        SelectorRules.Check(metric?.Selector, at.Child("selector"), errors);
        CheckTarget(target ?? new MetricTarget(), path.Child("target"), errors);
    }

    private static void CheckResourceTarget(MetricTarget? target, FieldPath path, FieldErrors errors)
    {
        CheckTarget(target ??= new MetricTarget(), path, errors);
        if (target is { AverageUtilization: null, AverageValue: null })
            errors.Required(path.Child("averageUtilization"), "must set either a target raw value or a target utilization");
        if (target is { AverageUtilization: not null, AverageValue: not null })
            errors.Forbidden(path.Child("averageValue"), "may not set both a target raw value and a target utilization");
    }

    private static void CheckTarget(MetricTarget target, FieldPath path, FieldErrors errors)
    {
        errors.RequireText(path.Child("type"), target.Type, "must specify a metric target type");
        if (target.Type is not ("Utilization" or "Value" or "AverageValue"))
            errors.Invalid(path.Child("type"), target.Type, "must be either Utilization, Value, or AverageValue");
        if (target.Value is { Sign: <= 0 })
            errors.Invalid(path.Child("value"), target.Value, "must be positive");
        if (target.AverageValue is { Sign: <= 0 })
            errors.Invalid(path.Child("averageValue"), target.AverageValue, "must be positive");
        if (target.AverageUtilization < 1)
            errors.Invalid(path.Child("averageUtilization"), target.AverageUtilization, "must be greater than 0");
    }
}
