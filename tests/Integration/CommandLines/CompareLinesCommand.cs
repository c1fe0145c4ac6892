namespace MiniKube.Integration.Tests.CommandLines;

/// <summary><c>mk compare kubectl</c>.</summary>
internal static class CompareLinesCommand
{
    private const string Usage = """
        Usage: mk compare kubectl [--file PATH | -- WORD...]

        Gives 5,000 generated command lines to kubectl and to mk, and prints the differences by verb and kind.

          --file PATH  runs the lines of this file instead, and prints all that both programs did
          -- WORD...   the same for one line

        Variables: MK_COMPARE_SEED, MK_COMPARE_LINES, MK_COMPARE_VERBS (such as "delete,create role"), MK_COMPARE_KUBECTL (a path).
        """;

    public static async Task<int> RunAsync(string[] args)
    {
        if (args is not ([] or ["--file", _] or ["--", _, ..]))
        {
            await Console.Error.WriteLineAsync(Usage);
            return args is ["--help" or "-h"] ? 0 : 2;
        }

        IEnumerable<Line> lines = args switch
        {
            [] => Comparison.Generate(),
            ["--file", var file] => File.ReadLines(file).Where(l => l is [not ('#' or ' ' or '='), ..])
                .Select(l => new Line(l.Split("   # ")[0])),
            _ => [Line.Of(args[1..])],
        };
        int count = args is [] ? Comparison.Number("MK_COMPARE_LINES") ?? 5000 : int.MaxValue;
        Report report = await Comparison.RunAsync(lines, count, timeouts: [1, 4]);
        Console.WriteLine(args is [] ? report.Compact() : report.Full());
        return report.Different.Count == 0 ? 0 : 1;
    }
}
