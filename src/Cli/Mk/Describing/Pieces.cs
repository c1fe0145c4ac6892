using System.Globalization;
using MiniKube.Cli.Mk.Resources.Applying;
using MiniKube.Machinery.Api.Meta;

namespace MiniKube.Cli.Mk.Describing;

/// <summary>What many descriptions have in common, in the forms that kubectl prints.</summary>
internal static class Pieces
{
    public const string Unset = "<unset>";

    private const int LongAnnotation = 140;

    /// <summary>The entries in the order of their keys.</summary>
    public static IEnumerable<KeyValuePair<string, T>> Sorted<T>(this IReadOnlyDictionary<string, T>? map) =>
        (map ?? new Dictionary<string, T>()).OrderBy(p => p.Key, StringComparer.Ordinal);

    public static string Moment(DateTimeOffset? time) =>
        time?.ToUniversalTime().ToString("ddd, dd MMM yyyy HH:mm:ss +0000", CultureInfo.InvariantCulture) ?? Unset;

    public static string Truth(bool? value) => value == true ? "true" : "false";

    /// <summary>One line for each field whose value is not null.</summary>
    public static TabbedText Fields(this TabbedText text, int level, params ReadOnlySpan<(string Title, object? Value)> fields)
    {
        foreach (var (title, value) in fields)
            if (value is not null) text.Add(level, string.Create(CultureInfo.InvariantCulture, $"{title}:\t{value}"));
        return text;
    }

    /// <summary>A titled group of fields. It is omitted if no field has a value.</summary>
    public static TabbedText Section(this TabbedText text, string title, params (string Title, object? Value)[] fields) =>
        fields.Any(f => f.Value is not null) ? text.Add(0, title + ":").Fields(1, fields) : text;

    public static object OrUnset(object? value) => value ?? Unset;

    public static TabbedText Labels(this TabbedText text, IReadOnlyDictionary<string, string>? labels, string title = "Labels",
        int level = 0)
    {
        var first = true;
        foreach (var (key, value) in labels.Sorted())
        {
            text.Add(level, $"{(first ? title + ":" : "")}\t{key}={value}");
            first = false;
        }

        return first ? text.Add(level, $"{title}:\t<none>") : text;
    }

    public static TabbedText Annotations(this TabbedText text, IReadOnlyDictionary<string, string>? annotations, int level = 0)
    {
        var first = true;
        foreach (var (key, value) in annotations.Sorted().Where(a => a.Key != LastApplied.Annotation))
        {
            var isShort = value.Length + key.Length + 2 < LongAnnotation && !value.Contains('\n', StringComparison.Ordinal);
            text.Add(level, $"{(first ? "Annotations:" : "")}\t{key}:{(isShort ? " " + value : "")}");
            if (!isShort)
            {
                foreach (var line in value.TrimEnd('\n').Split('\n'))
                    text.Add(level, $"\t  {(line.Length > LongAnnotation ? line[..(LongAnnotation - 3)] + "..." : line)}");
            }

            first = false;
        }

        return first ? text.Add(level, "Annotations:\t<none>") : text;
    }

    public static TabbedText Controller(this TabbedText text, IKubeObject item) =>
        item.ControllerRef is { } owner ? text.Add(0, $"Controlled By:\t{owner.Kind}/{owner.Name}") : text;
}
