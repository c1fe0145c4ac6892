using System.Globalization;
using System.Text.Json;
using System.Text.Json.Nodes;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Meta.Validation;
using MiniKube.Machinery.Api.Records;

namespace MiniKube.Machinery.Api.Errors;

/// <summary>One failed check of one field: where, what, the offending value, and the rule it broke.</summary>
public sealed record FieldError(FieldErrorType Type, FieldPath Path, object? Value, string Detail)
{
    private const int LongestValue = 10_000;

    /// <summary>Stands for a value that the message does not show.</summary>
    public static object NoValue { get; } = new();

    public string Detail { get; init; } = Shorten(Detail);

    /// <summary>An update is allowed if the stored object has the same error. List indexes are ignored in the comparison.</summary>
    public bool OnlyIfNew { get; init; }

    /// <summary>The message without the path: <c>Invalid value: -1: must be greater than or equal to 0</c>.</summary>
    public string Body
    {
        get
        {
            var head = ShowsValue ? $"{Type.Words()}: {Format(Value)}" : Type.Words();
            return Detail.Length == 0 ? head : $"{head}: {Detail}";
        }
    }

    private bool ShowsValue => !ReferenceEquals(Value, NoValue)
        && Type is not (FieldErrorType.Required or FieldErrorType.Forbidden or FieldErrorType.TooLong or FieldErrorType.InternalError);

    public static FieldError Required(FieldPath path, string detail = "") => new(FieldErrorType.Required, path, "", detail);

    public static FieldError Invalid(FieldPath path, object? value, string detail) => new(FieldErrorType.Invalid, path, value, detail);

    /// <summary>One error for each complaint that a rule of <see cref="NameRules"/> has returned.</summary>
    public static IEnumerable<FieldError> OfRule(FieldPath path, object? value, string? complaints) =>
        complaints?.Split(NameRules.Separator).Select(complaint => Invalid(path, value, complaint)) ?? [];

    public static FieldError TypeInvalid(FieldPath path, object? value, string detail) =>
        new(FieldErrorType.TypeInvalid, path, value, detail);

    public static FieldError Forbidden(FieldPath path, string detail) => new(FieldErrorType.Forbidden, path, "", detail);

    public static FieldError Duplicate(FieldPath path, object? value) => new(FieldErrorType.Duplicate, path, value, "");

    public static FieldError NotFound(FieldPath path, object? value) => new(FieldErrorType.NotFound, path, value, "");

    public static FieldError InternalError(FieldPath path, string detail) => new(FieldErrorType.InternalError, path, null, detail);

    /// <summary>The value is outside a closed set; the message lists the set in the order given.</summary>
    public static FieldError NotSupported(FieldPath path, object? value, IEnumerable<string> supported)
    {
        var list = string.Join(", ", supported.Select(Quote));
        return new(FieldErrorType.NotSupported, path, value, list.Length == 0 ? "" : $"supported values: {list}");
    }

    public static FieldError TooLong(FieldPath path, int maxLength) =>
        new(FieldErrorType.TooLong, path, null,
            maxLength < 0 ? "value is too long" : $"may not be more than {maxLength} {(maxLength == 1 ? "byte" : "bytes")}");

    public static FieldError TooMany(FieldPath path, int actual, int max) =>
        new(FieldErrorType.TooMany, path, actual, $"must have at most {max} {(max == 1 ? "item" : "items")}");

    public override string ToString() => $"{Path}: {Body}";

    public StatusCause ToCause() => new() { Reason = Type.Reason(), Message = Body, Field = Path.ToString() };

    /// <summary>A double-quoted string with its quotes, backslashes and control characters escaped.</summary>
    internal static string Quote(string text) => GoText.Quote(text);

    /// <summary>Go escapes these characters whenever it writes JSON.</summary>
    public static string GoJson(string json) => json.Replace("<", @"\u003c").Replace(">", @"\u003e").Replace("&", @"\u0026");

    /// <summary>Many errors can show the same long value.</summary>
    private static string Shorten(string text) => text.Length <= LongestValue ? text : $"{text.AsSpan(0, LongestValue)}...";

    private static string Format(object? value) => value switch
    {
        null => "null",
        string s => Quote(Shorten(s)),
        bool b => b ? "true" : "false",
        JsonValue text when text.GetValueKind() == JsonValueKind.String => Format(text.ToString()),
        JsonValue scalar => Shorten(scalar.ToJsonString(ApiJson.Options)),
        JsonNode node => Shorten(GoJson(node.ToJsonString(ApiJson.Options))),
        IntOrString { Text: null } number => Format(number.Int),
        IEnumerable<string> texts => Shorten($"[{string.Join(',', texts.Select(Quote))}]"),
        Quantities.Quantity or IntOrString or Time or MicroTime => Quote(value.ToString() ?? ""),
        IFormattable number => number.ToString(null, CultureInfo.InvariantCulture),
        _ => Quote(value.ToString() ?? ""),
    };
}
