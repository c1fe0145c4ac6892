using System.Text.RegularExpressions;

namespace MiniKube.Cli.Mk.Parsing;

/// <summary>The values of an option that can be repeated and also takes a list with commas. Double quotes protect a comma, as in CSV.
/// </summary>
public static partial class CommaLists
{
    public static IEnumerable<string> Split(IEnumerable<string>? values) => (values ?? []).SelectMany(value => Field().Matches(value))
        .Select(field => field.Groups[1].Success ? field.Groups[1].Value.Replace("\"\"", "\"", StringComparison.Ordinal) : field.Value);

    [GeneratedRegex("\"((?:[^\"]|\"\")*)\"(?=,|$)|[^,]+")]
    private static partial Regex Field();
}
