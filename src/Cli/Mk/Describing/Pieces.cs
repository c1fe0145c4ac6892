using System.Globalization;
using System.Text;
using MiniKube.Cli.Mk.Printing;
using MiniKube.Cli.Mk.Resources.Applying;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Selectors;

namespace MiniKube.Cli.Mk.Describing;

/// <summary>What many descriptions have in common, in the forms that kubectl prints.</summary>
internal static class Pieces
{
    public const string Unset = "<unset>";
    public const string None = "<none>";

    public const int LongAnnotation = 140;

    /// <summary>The entries in the order of their keys.</summary>
    public static IEnumerable<KeyValuePair<string, T>> Sorted<T>(this IReadOnlyDictionary<string, T>? map) =>
        (map ?? new Dictionary<string, T>()).OrderBy(p => p.Key, StringComparer.Ordinal);

    /// <summary>A time in the local time zone. Like kubectl, this shows the year 1 for a time that is not set.</summary>
    public static string Moment(DateTimeOffset? time)
    {
        var local = time is { Ticks: > 0 } known ? known.ToLocalTime() : default;
        return local.ToString("ddd, dd MMM yyyy HH:mm:ss ", CultureInfo.InvariantCulture) + Offset(local);
    }

    public static string MomentOrUnset(DateTimeOffset? time) => time is null ? Unset : Moment(time);

    /// <summary>The difference from UTC, such as <c>+0100</c>.</summary>
    public static string Offset(DateTimeOffset time) => time.ToString("zzz", CultureInfo.InvariantCulture).Remove(3, 1);

    /// <summary>The age of a time. kubectl calls one that is still to come invalid.</summary>
    public static string Since(DateTimeOffset? time, DateTimeOffset now) =>
        time is null ? "<unknown>" : (now - time.Value).TotalSeconds <= -2 ? "<invalid>" : Age.Short(now - time);

    public static string OrNone(string? text) => string.IsNullOrEmpty(text) ? None : text;

    /// <summary>Null for an empty text, so that <see cref="Fields"/> omits it.</summary>
    public static string? IfAny(string? text) => string.IsNullOrEmpty(text) ? null : text;

    /// <summary><c>[a b]</c>.</summary>
    public static string Bracketed(IEnumerable<string>? words) => $"[{string.Join(' ', words ?? [])}]";

    /// <summary><c>a=1,b=2</c>.</summary>
    public static string Pairs(IReadOnlyDictionary<string, string>? map) =>
        OrNone(string.Join(',', map.Sorted().Select(p => $"{p.Key}={p.Value}")));

    public static string Selected(LabelSelector? selector) => OrNone(Selector.From(selector).ToString());

    public static string HostPort(string? host, object? port) => host?.Contains(':') == true ? $"[{host}]:{port}" : $"{host}:{port}";

    /// <summary>Cuts a text after <paramref name="bytes"/> bytes of UTF-8.</summary>
    public static string Shorten(string text, int bytes) => Encoding.UTF8.GetBytes(text) is var all && all.Length > bytes
        ? Encoding.UTF8.GetString(all, 0, bytes).TrimEnd('\uFFFD') + "..."
        : text;

    /// <summary>The name, and the namespace if the object has one.</summary>
    public static TabbedText Head(IKubeObject item) =>
        new TabbedText().Fields(0, ("Name", item.Name), ("Namespace", IfAny(item.Namespace)));

    public static TabbedText LabelsAndAnnotations(this TabbedText text, IKubeObject item) =>
        text.Labels(item.Labels).Annotations(item.Annotations);

    public static TabbedText Created(this TabbedText text, IKubeObject item) =>
        text.Add(0, $"CreationTimestamp:\t{Moment(item.Metadata?.CreationTimestamp)}");

    /// <summary>A title, and beside it one line for each value.</summary>
    /// <param name="inset">Precedes each value.</param>
    public static TabbedText Column(this TabbedText text, int level, string title, IEnumerable<string>? values, string inset = "") =>
        text.Add(level, title + ":" + string.Join('\n', (values ?? []).DefaultIfEmpty(None).Select(value => $"\t{inset}{value}")));

    /// <summary>Rows of cells that are separated by tabs, below their underlined headers.</summary>
    public static TabbedText Table(this TabbedText text, int level, string headers, IEnumerable<string>? rows) =>
        text.Add(level, headers).Add(level, Underline(headers)).Lines(level, rows);

    public static string Underline(string headers) => string.Concat(headers.Select(c => c == '\t' ? c : '-'));

    public static TabbedText Lines(this TabbedText text, int level, IEnumerable<string>? lines)
    {
        foreach (var line in lines ?? []) text.Add(level, line);
        return text;
    }

    /// <summary>The table of an object's conditions. It is omitted if there are none.</summary>
    public static TabbedText Conditions(this TabbedText text, string headers, IEnumerable<string>? rows) =>
        rows?.ToList() is [_, ..] all ? text.Add(0, "Conditions:").Table(1, headers, all) : text;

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
        int level = 0, string inset = "") => text.Column(level, title, labels.Sorted().Select(l => $"{l.Key}={l.Value}"), inset);

    public static TabbedText Annotations(this TabbedText text, IReadOnlyDictionary<string, string>? annotations, int level = 0,
        string inset = "") => text.Column(level, "Annotations",
            annotations.Sorted().Where(a => a.Key != LastApplied.Annotation).Select(a => Annotation(a.Key, a.Value)), inset);

    public static TabbedText Controller(this TabbedText text, IKubeObject item) =>
        item.ControllerRef is { } owner ? text.Add(0, $"Controlled By:\t{owner.Kind}/{owner.Name}") : text;

    private static string Annotation(string key, string value)
    {
        var lines = (value.EndsWith('\n') ? value[..^1] : value).Split('\n');
        return lines is [var only] && Encoding.UTF8.GetByteCount($"{key}: {only}") <= LongAnnotation
            ? $"{key}: {only}"
            : key + ":" + string.Concat(lines.Select(line => "\n\t  " + Shorten(line, LongAnnotation - 2)));
    }
}
