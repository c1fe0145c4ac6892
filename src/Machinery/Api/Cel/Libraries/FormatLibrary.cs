using MiniKube.Machinery.Api.Cel.Costs;
using MiniKube.Machinery.Api.Cel.Values;
using MiniKube.Machinery.Api.Meta.Validation;
using MiniKube.Machinery.Api.Schema;
using static MiniKube.Machinery.Api.Cel.CelOverload;

namespace MiniKube.Machinery.Api.Cel.Libraries;

/// <summary>Named formats, which say what is wrong with a text: <c>!format.dns1123Label().validate(x).hasValue()</c>.</summary>
internal static class FormatLibrary
{
    /// <summary>Kubernetes prices each check as a regular expression of this length.</summary>
    private const double PatternLength = 128;

    public static CelType Type { get; } = CelType.Opaque("kubernetes.NamedFormat");

    private static readonly Dictionary<string, CelObject<NamedFormat>> Formats = new NamedFormat[]
    {
        new("dns1123Label", NameRules.Dns1123Label),
        new("dns1123Subdomain", NameRules.Dns1123Subdomain),
        new("dns1035Label", NameRules.Dns1035Label),
        new("qualifiedName", NameRules.QualifiedName),
        new("dns1123LabelPrefix", text => NameRules.AsPrefix(text, NameRules.Dns1123Label)),
        new("dns1123SubdomainPrefix", text => NameRules.AsPrefix(text, NameRules.Dns1123Subdomain)),
        new("dns1035LabelPrefix", text => NameRules.AsPrefix(text, NameRules.Dns1035Label)),
        new("labelValue", NameRules.LabelValue),
        new("uri", text => UrlParts.Complaint(text) is { } error ? $"parse \"{text}\": {error}" : null),
        new("uuid", text => ValueFormats.Fits(text, "uuid") ? null : "does not match the UUID format"),
        new("byte", text => ValueFormats.Fits(text, "byte") ? null : "invalid base64"),
        new("date", text => ValueFormats.Fits(text, "date") ? null : "invalid date"),
        new("datetime", text => ValueFormats.Fits(text, "datetime") ? null : "invalid datetime"),
    }.ToDictionary(f => f.Name, f => new CelObject<NamedFormat>(Type, f));

    public static IEnumerable<CelOverload> All =>
    [
        .. Formats.Select(f => Global($"format.{f.Key}", [], Type, _ => f.Value)),
        Global("format.named", [CelType.String], CelType.Optional(Type),
            c => Formats.TryGetValue(c[0].AsString, out var format) ? CelOptional.Of(format) : CelOptional.None),
        Method("validate", Type, [CelType.String], CelType.Optional(CelType.List(CelType.String)), Validate) with
        {
            Cost = sizes => new(sizes[1].Times(CelCosts.Traversal).Times(PatternLength * CelCosts.Pattern)),
        },
    ];

    private static CelValue Validate(CelCall call) =>
        ((CelObject<NamedFormat>)call[0].AsObject).Value.Check(call[1].AsString) is { } error
            ? CelOptional.Of(CelValue.ListOf(error))
            : CelOptional.None;

    /// <param name="Check">Returns an error, or null.</param>
    private sealed record NamedFormat(string Name, Func<string, string?> Check);
}
