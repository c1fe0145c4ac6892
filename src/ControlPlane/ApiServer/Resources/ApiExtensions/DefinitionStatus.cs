using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.ApiExtensions;

namespace MiniKube.ControlPlane.ApiServer.Resources.ApiExtensions;

/// <summary>The conditions of a definition.</summary>
public static class DefinitionStatus
{
    public const string Finalizer = "customresourcecleanup.apiextensions.k8s.io";
    public const string Established = "Established";
    public const string NamesAccepted = "NamesAccepted";
    public const string Terminating = "Terminating";
    public const string InvalidCaBundle = "InvalidCABundle";
    public const string DeletionPending = "InstanceDeletionPending";

    /// <summary>As in Kubernetes, objects can be stored while only the caBundle keeps their definition from being established.</summary>
    public static bool IsServed(this CustomResourceDefinitionStatus? status) =>
        status?.Conditions?.Any(c => c.Type == Established && (c.Status == "True" || c.Reason == InvalidCaBundle)) == true;

    public static bool Has(this CustomResourceDefinitionStatus? status, string condition) =>
        status?.Conditions?.Any(c => c.Type == condition && c.Status == "True") == true;

    /// <summary>The definition with a condition; the same reference if it says so already.</summary>
    public static CustomResourceDefinition With(this CustomResourceDefinition definition, string type, bool isTrue, string reason,
        string message, DateTimeOffset now)
    {
        CustomResourceDefinitionStatus status = definition.Status ?? new CustomResourceDefinitionStatus();
        IReadOnlyList<CustomResourceDefinitionCondition> all = status.Conditions ?? [];
        CustomResourceDefinitionCondition? old = all.FirstOrDefault(c => c.Type == type);
        string truth = isTrue ? "True" : "False";
        if (old?.Status == truth && old.Reason == reason && old.Message == message)
            return definition;
        var condition = new CustomResourceDefinitionCondition
        {
            Type = type,
            Status = truth,
            Reason = reason,
            Message = message,
            LastTransitionTime = old?.Status == truth ? old.LastTransitionTime : new Time(now),
        };
        IEnumerable<CustomResourceDefinitionCondition> conditions = old is null
            ? all.Append(condition)
            : all.Select(c => ReferenceEquals(c, old) ? condition : c);
        return definition with { Status = status with { Conditions = [.. conditions] } };
    }
}
