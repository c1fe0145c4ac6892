using System.Text.Json.Nodes;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;

namespace MiniKube.ControlPlane.ApiServer.Requests.Validation;

/// <summary>Validation of the options of writes.</summary>
public static class OptionRules
{
    private static readonly GroupKind Kind = new("meta.k8s.io", "DeleteOptions");

    /// <exception cref="StatusException">422.</exception>
    public static void Check(DeleteOptions options)
    {
        var errors = new List<FieldError>();
        if (options.OrphanDependents is not null && options.PropagationPolicy is not null)
            errors.Add(FieldError.Invalid(FieldPath.Of("propagationPolicy"), options.PropagationPolicy,
                "orphanDependents and deletionPropagation cannot be both set"));
        if (options.PropagationPolicy is not (null or "Foreground" or "Background" or "Orphan"))
            errors.Add(FieldError.NotSupported(FieldPath.Of("propagationPolicy"), options.PropagationPolicy,
                ["Foreground", "Background", "Orphan", "nil"]));
        CheckDryRun(options.DryRun ?? [], errors);
        if (errors.Count > 0)
            throw ApiErrors.Invalid(Kind, "", errors);
    }

    internal static void CheckDryRun(IReadOnlyList<string> values, List<FieldError> errors)
    {
        if (values.Any(v => v != "All"))
            errors.Add(FieldError.NotSupported(FieldPath.Of("dryRun"), new JsonArray([.. values.Select(v => (JsonNode)v)]), ["All"]));
    }
}
