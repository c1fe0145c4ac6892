using System.Globalization;
using MiniKube.Machinery.Api.Cel.Costs;
using MiniKube.Machinery.Api.Cel.Values;
using static MiniKube.Machinery.Api.Cel.CelOverload;

namespace MiniKube.Machinery.Api.Cel.Libraries;

/// <summary>Versions by the rules of semver.org.</summary>
internal static class SemverLibrary
{
    public static CelType Type { get; } = CelType.Opaque("kubernetes.Semver");

    public static IEnumerable<CelOverload> All =>
    [
        Global("semver", [CelType.String], Type, c => Parse(c, isTolerant: false)) with { Cost = CelCosts.ReadFirst },
        Global("semver", [CelType.String, CelType.Bool], Type, c => Parse(c, c[1].AsBool)) with { Cost = CelCosts.ReadFirst },
        Global("isSemver", [CelType.String], CelType.Bool, c => !Parse(c, false).IsError) with { Cost = CelCosts.ReadFirst },
        Global("isSemver", [CelType.String, CelType.Bool], CelType.Bool, c => !Parse(c, c[1].AsBool).IsError) with
        {
            Cost = CelCosts.ReadFirst,
        },
        Method("isGreaterThan", Type, [Type], CelType.Bool, c => Of(c[0]).CompareTo(Of(c[1])) > 0),
        Method("isLessThan", Type, [Type], CelType.Bool, c => Of(c[0]).CompareTo(Of(c[1])) < 0),
        Method("compareTo", Type, [Type], CelType.Int, c => (long)Of(c[0]).CompareTo(Of(c[1]))),
        Method("major", Type, [], CelType.Int, c => (long)Of(c[0]).Major),
        Method("minor", Type, [], CelType.Int, c => (long)Of(c[0]).Minor),
        Method("patch", Type, [], CelType.Int, c => (long)Of(c[0]).Patch),
    ];

    private static Semver Of(in CelValue value) => ((CelObject<Semver>)value.AsObject).Value;

    private static CelValue Parse(CelCall call, bool isTolerant)
    {
        var text = call[0].AsString;
        call.Budget.Work(CelLimits.WorkPerCost * text.Length);
        return Parse(text, isTolerant);
    }

    public static CelValue Parse(string text, bool isTolerant) => Semver.Parse(isTolerant ? Semver.Complete(text) : text) is { } version
        ? new CelObject<Semver>(Type, version) { StepsToRead = 8L * version.Labels.Length }
        : CelValue.Fail($"\"{text}\" is not a semantic version");
}

/// <param name="Labels">What follows a hyphen, and makes the version an earlier one. The build, after a plus sign, does not count.</param>
internal sealed record Semver(ulong Major, ulong Minor, ulong Patch, string Labels) : IComparable<Semver>
{
    /// <summary>Adds missing numbers, and removes a leading <c>v</c> and zeros.</summary>
    public static string Complete(string text)
    {
        var parts = (text.StartsWith('v') ? text[1..] : text).Split('.', 3);
        if (parts.Length < 3 && parts[^1].AsSpan().ContainsAny('+', '-')) return "";
        for (var i = 0; i < parts.Length; i++)
        {
            var trimmed = parts[i].TrimStart('0');
            if (parts[i].Length > 1) parts[i] = trimmed.Length == 0 || !char.IsAsciiDigit(trimmed[0]) ? "0" + trimmed : trimmed;
        }

        return string.Join('.', parts.Concat(Enumerable.Repeat("0", 3 - parts.Length)));
    }

    /// <summary>Null where the text is not a version.</summary>
    public static Semver? Parse(string text)
    {
        var build = text.IndexOf('+', StringComparison.Ordinal);
        if (build >= 0 && !AreLabels(text[(build + 1)..], canHaveZeros: true)) return null;
        var core = build < 0 ? text : text[..build];
        var hyphen = core.IndexOf('-', StringComparison.Ordinal);
        var labels = hyphen < 0 ? "" : core[(hyphen + 1)..];
        if (hyphen >= 0 && !AreLabels(labels, canHaveZeros: false)) return null;
        var numbers = (hyphen < 0 ? core : core[..hyphen]).Split('.');
        return numbers.Length == 3 && Number(numbers[0]) is { } major && Number(numbers[1]) is { } minor && Number(numbers[2]) is { } patch
            ? new Semver(major, minor, patch, labels)
            : null;
    }

    public int CompareTo(Semver? other)
    {
        if (other is null) return 1;
        var order = (Major, Minor, Patch).CompareTo((other.Major, other.Minor, other.Patch));
        if (order != 0 || Labels == other.Labels) return order;
        if (Labels.Length == 0 || other.Labels.Length == 0) return Labels.Length == 0 ? 1 : -1;
        var (mine, theirs) = (Labels.Split('.'), other.Labels.Split('.'));
        for (var i = 0; i < Math.Min(mine.Length, theirs.Length); i++)
        {
            if (CompareLabels(mine[i], theirs[i]) is var found && found != 0) return found;
        }

        return mine.Length.CompareTo(theirs.Length);
    }

    /// <summary>Numbers come before words.</summary>
    private static int CompareLabels(string a, string b) => (Number(a), Number(b)) switch
    {
        ({ } x, { } y) => x.CompareTo(y),
        ({ }, null) => -1,
        (null, { }) => 1,
        _ => Math.Sign(string.CompareOrdinal(a, b)),
    };

    private static ulong? Number(string text) => (text.Length == 1 || !text.StartsWith('0')) && text.All(char.IsAsciiDigit)
        && ulong.TryParse(text, CultureInfo.InvariantCulture, out var number) ? number : null;

    private static bool AreLabels(string text, bool canHaveZeros) => text.Split('.').All(label => label.Length > 0
        && label.All(c => char.IsAsciiLetterOrDigit(c) || c == '-')
        && (canHaveZeros || !label.All(char.IsAsciiDigit) || Number(label) is not null));
}
