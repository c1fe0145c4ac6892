using System.Text.RegularExpressions;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Meta.Validation;

namespace MiniKube.ControlPlane.ApiServer.Requests.Validation;

/// <summary>Validation of conditions of the type that newer kinds share.</summary>
internal static partial class ConditionRules
{
    private const string ReasonFormat = "[A-Za-z]([A-Za-z0-9_,:]*[A-Za-z0-9_])?";

    private const string ReasonRule = "a condition reason must start with alphabetic character, optionally followed by a string of "
        + "alphanumeric characters or '_,:', and must end with an alphanumeric character or '_' (e.g. 'my_name',  or 'MY_NAME',  or "
        + $"'MyName',  or 'ReasonA,ReasonB',  or 'ReasonA:ReasonB', regex used for validation is '{ReasonFormat}')";

    private static readonly string[] Statuses = ["False", "True", "Unknown"];

    public static void Check(IReadOnlyList<Condition>? conditions, FieldPath path, FieldErrors errors)
    {
        var types = new HashSet<string>(StringComparer.Ordinal);
        errors.Each(path, conditions, (at, condition) =>
        {
            if (!types.Add(condition.Type))
                errors.Duplicate(at, condition.Type);
            errors.RequireText(at.Child("type"), condition.Type, "is required");
            errors.IfSet(at.Child("type"), condition.Type, NameRules.QualifiedName);
            errors.RequireText(at.Child("status"), condition.Status);
            if (condition.Status.Length > 0 && !Statuses.Contains(condition.Status))
                errors.NotSupported(at.Child("status"), condition.Status, Statuses);
            errors.NonNegative(at.Child("observedGeneration"), condition.ObservedGeneration);
            if (condition.LastTransitionTime == default)
                errors.Required(at.Child("lastTransitionTime"));
            errors.RequireText(at.Child("reason"), condition.Reason);
            if (condition.Reason.Length > 0 && !Reason().IsMatch(condition.Reason))
                errors.InvalidIfNew(at.Child("reason"), condition.Reason, ReasonRule);
        });
    }

    [GeneratedRegex($@"\A{ReasonFormat}\z", RegexOptions.ExplicitCapture)]
    private static partial Regex Reason();
}
