using MiniKube.ControlPlane.ApiServer.Resources.Validation;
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
        if (metric.Type.Length > 0 && !Types.Contains(metric.Type))
            errors.NotSupported(path.Child("type"), metric.Type, Types);
        (string Type, string Member, object? Value)[] sources =
        [
            ("Object", "object", metric.Object), ("External", "external", metric.External), ("Pods", "pods", metric.Pods),
            ("Resource", "resource", metric.Resource), ("ContainerResource", "containerResource", metric.ContainerResource),
        ];
        foreach ((string type, string member, object? value) in sources)
        {
            if (type == metric.Type && value is null)
                errors.Required(path.Child(member), "must populate information for the given metric source");
            if (type != metric.Type && value is not null)
                errors.Forbidden(path.Child(member), "must populate the given metric source only");
        }
        CheckSources(metric, path, errors);
    }

    private static void CheckSources(MetricSpec metric, FieldPath path, FieldErrors errors)
    {
        if (metric.Resource is { } resource)
        {
            errors.RequireText(path.Child("resource").Child("name"), resource.Name, "must specify a resource name");
            CheckTarget(resource.Target, path.Child("resource").Child("target"), errors, "AverageValue", "Utilization");
        }
        if (metric.ContainerResource is { } container)
        {
            errors.RequireText(path.Child("containerResource").Child("name"), container.Name, "must specify a resource name");
            errors.RequireText(path.Child("containerResource").Child("container"), container.Container, "must specify a container");
            CheckTarget(container.Target, path.Child("containerResource").Child("target"), errors, "AverageValue", "Utilization");
        }
        if (metric.Pods is { } pods)
        {
            CheckIdentifier(pods.Metric, path.Child("pods").Child("metric"), errors);
            CheckTarget(pods.Target, path.Child("pods").Child("target"), errors, "AverageValue");
        }
        if (metric.Object is { } of)
        {
            // Any object can have a metric, also one of the core group.
            AutoscalerRules.CheckTarget(of.DescribedObject is { } described ? described with { ApiVersion = "any/v1" } : null,
                path.Child("object").Child("describedObject"), errors);
            CheckIdentifier(of.Metric, path.Child("object").Child("metric"), errors);
            CheckTarget(of.Target, path.Child("object").Child("target"), errors, "AverageValue", "Value");
        }
        if (metric.External is { } external)
        {
            CheckIdentifier(external.Metric, path.Child("external").Child("metric"), errors);
            CheckTarget(external.Target, path.Child("external").Child("target"), errors, "AverageValue", "Value");
        }
    }

    private static void CheckIdentifier(MetricIdentifier? metric, FieldPath path, FieldErrors errors)
    {
        errors.RequireText(path.Child("name"), metric?.Name);
        SelectorRules.Check(metric?.Selector, path.Child("selector"), errors);
        if (metric is { Name.Length: > 0 })
            errors.Rule(path.Child("name"), metric.Name, Names.PathSegment(metric.Name, prefix: false));
    }

    /// <summary>Exactly the value of the type must be set, and positive.</summary>
    private static void CheckTarget(MetricTarget? target, FieldPath path, FieldErrors errors, params string[] types)
    {
        if (target is null)
        {
            errors.Required(path);
            return;
        }
        if (!types.Contains(target.Type))
        {
            errors.NotSupported(path.Child("type"), target.Type, types);
            return;
        }
        (string Type, string Member, bool IsSet, bool IsPositive)[] values =
        [
            ("Utilization", "averageUtilization", target.AverageUtilization is not null, target.AverageUtilization > 0),
            ("Value", "value", target.Value is not null, target.Value is { Sign: > 0 }),
            ("AverageValue", "averageValue", target.AverageValue is not null, target.AverageValue is { Sign: > 0 }),
        ];
        foreach ((string type, string member, bool isSet, bool isPositive) in values)
        {
            if (type == target.Type && !isSet)
                errors.Required(path.Child(member), $"must set {member} for a target of type {type}");
            else if (type != target.Type && isSet)
                errors.Forbidden(path.Child(member), $"may not be set for a target of type {target.Type}");
            else if (isSet && !isPositive)
                errors.Invalid(path.Child(member), null, "must be positive");
        }
    }
}
