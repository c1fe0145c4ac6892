using System.Globalization;

namespace MiniKube.Benchmarks;

/// <summary>Reads options of the form <c>--name value</c>.</summary>
internal static class Arguments
{
    public static string Option(this IReadOnlyList<string> args, string name, string otherwise) =>
        args.SkipWhile(a => a != name).Skip(1).FirstOrDefault() ?? otherwise;

    public static int Number(this IReadOnlyList<string> args, string name, int otherwise) =>
        args.Option(name, "") is { Length: > 0 } text ? int.Parse(text, CultureInfo.InvariantCulture) : otherwise;
}
