using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Meta.Validation;

namespace MiniKube.ControlPlane.ApiServer.Requests.Validation;

/// <summary>Validation of conditions of the type that newer kinds share.</summary>
internal static class ConditionRules
{
    private static readonly string[] Statuses = ["False", "True", "Unknown"];

    public static void Check(IReadOnlyList<Condition>? conditions, FieldPath path, FieldErrors errors)
    {
        var types = new HashSet<string>(StringComparer.Ordinal);
        errors.Each(path, conditions, (at, condition) =>
        {
            if (!types.Add(condition.Type))
                errors.Duplicate(at.Child("type"), condition.Type);
            errors.Rule(at.Child("type"), condition.Type, NameRules.QualifiedName(condition.Type));
            if (!Statuses.Contains(condition.Status))
                errors.NotSupported(at.Child("status"), condition.Status, Statuses);
            errors.NonNegative(at.Child("observedGeneration"), condition.ObservedGeneration);
            if (condition.LastTransitionTime == default)
                errors.Required(at.Child("lastTransitionTime"));
            errors.RequireText(at.Child("reason"), condition.Reason);
        });
    }
}
