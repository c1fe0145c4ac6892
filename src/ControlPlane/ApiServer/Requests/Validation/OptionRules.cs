using System.Text.Json.Nodes;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;

namespace MiniKube.ControlPlane.ApiServer.Requests.Validation;

/// <summary>Validation of the options of writes.</summary>
public static class OptionRules
{
    internal const string IgnoreReadError = "ignoreStoreReadErrorWithClusterBreakingPotential";

    private static readonly GroupKind Kind = new("meta.k8s.io", "DeleteOptions");

    /// <exception cref="StatusException">422.</exception>
    public static void Check(DeleteOptions options, bool isCollection = false)
    {
        var errors = new List<FieldError>();
        if (options.OrphanDependents is not null && options.PropagationPolicy is not null)
            errors.Add(FieldError.Invalid(FieldPath.Of("propagationPolicy"), options.PropagationPolicy,
                "orphanDependents and deletionPropagation cannot be both set"));
        if (options.PropagationPolicy is not (null or "Foreground" or "Background" or "Orphan"))
            errors.Add(FieldError.NotSupported(FieldPath.Of("propagationPolicy"), options.PropagationPolicy,
                ["Foreground", "Background", "Orphan", "nil"]));
        CheckDryRun(options.DryRun ?? [], errors);
        if (options.IgnoreStoreReadErrorWithClusterBreakingPotential == true)
            errors.AddRange(UnsafeDeleteErrors(options, isCollection));
        if (errors.Count > 0)
            throw ApiErrors.Invalid(Kind, "", errors);
    }

    private static IEnumerable<FieldError> UnsafeDeleteErrors(DeleteOptions options, bool isCollection)
    {
        var path = FieldPath.Of(IgnoreReadError);
        (string Name, object? Value)[] others =
        [
            ("propagationPolicy", options.PropagationPolicy), ("orphanDependents", options.OrphanDependents),
            ("gracePeriodSeconds", options.GracePeriodSeconds), ("preconditions", options.Preconditions),
        ];
        foreach (var (name, _) in others.Where(option => option.Value is not null))
            yield return FieldError.Invalid(path, true, $"cannot be set together with .{name}");
        if (isCollection)
            yield return FieldError.Invalid(path, true, "is not allowed with DELETECOLLECTION, try again after removing the option");
    }

    internal static void CheckDryRun(IReadOnlyList<string> values, List<FieldError> errors)
    {
        if (values.Any(v => v != "All"))
            errors.Add(FieldError.NotSupported(FieldPath.Of("dryRun"), new JsonArray([.. values.Select(v => (JsonNode)v)]), ["All"]));
    }
}
