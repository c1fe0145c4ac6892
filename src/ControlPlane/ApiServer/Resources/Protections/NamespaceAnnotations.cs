using MiniKube.ControlPlane.ApiServer.Requests.Validation;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Quantities;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.ControlPlane.ApiServer.Resources.Protections;

/// <summary>Validation of the annotations with which a namespace turns on protections.</summary>
internal static class NamespaceAnnotations
{
    public const string MaxObjectSize = "mk.dev/max-object-size";
    public const string HideSystemWrites = "mk.dev/hide-system-writes-from-webhooks";

    private const string SizeRule = "must be a quantity between 16Ki and 2Mi";

    /// <returns>Null if the text breaks the <see cref="SizeRule"/>.</returns>
    public static int? ParseSize(string text) =>
        Quantity.TryParse(text, out var size) && size.Value is >= 16 * 1024 and <= 2 * 1024 * 1024 ? (int)size.Value : null;

    public static void Check(Namespace obj, FieldErrors errors)
    {
        var annotations = FieldPath.Of("metadata", "annotations");
        if (obj.Annotations.TryGetValue(MaxObjectSize, out string? size) && ParseSize(size) is null)
            errors.Invalid(annotations.Key(MaxObjectSize), size, SizeRule);
        if (obj.Annotations.GetValueOrDefault(HideSystemWrites) is not (null or "true" or "false") and var hides)
            errors.Invalid(annotations.Key(HideSystemWrites), hides, "must be \"true\" or \"false\"");
    }
}
