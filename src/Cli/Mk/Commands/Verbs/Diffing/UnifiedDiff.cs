using DiffPlex;
using DiffPlex.Chunkers;
using DiffPlex.Model;

namespace MiniKube.Cli.Mk.Commands.Verbs.Diffing;

/// <summary>The hunks of <c>diff -u</c>. DiffPlex's own renderer numbers empty and one-line ranges differently. Pure.</summary>
internal static class UnifiedDiff
{
    private const int Context = 3;

    /// <returns>Empty if the texts are the same. Each text is empty, or ends with a line break.</returns>
    public static string Hunks(string before, string after)
    {
        var diff = Differ.Instance.CreateDiffs(before, after, ignoreWhiteSpace: false, ignoreCase: false,
            new CustomFunctionChunker(text => text.Split('\n')[..^1]));
        List<List<DiffBlock>> hunks = [];
        foreach (var block in diff.DiffBlocks)
        {
            if (hunks is [.., [.., var last] hunk] && block.DeleteStartA - End(last) <= 2 * Context) hunk.Add(block);
            else hunks.Add([block]);
        }

        return string.Concat(hunks.Select(blocks => Hunk(diff, blocks)));
    }

    private static string Hunk(DiffResult diff, List<DiffBlock> blocks)
    {
        var lead = Math.Min(Context, blocks[0].DeleteStartA);
        var at = blocks[0].DeleteStartA - lead;
        List<string> lines = [];
        void Add(char mark, IEnumerable<string> source, int start, int count) =>
            lines.AddRange(source.Skip(start).Take(count).Select(line => $"{mark}{line}\n"));
        foreach (var block in blocks)
        {
            Add(' ', diff.PiecesOld, at, block.DeleteStartA - at);
            Add('-', diff.PiecesOld, block.DeleteStartA, block.DeleteCountA);
            Add('+', diff.PiecesNew, block.InsertStartB, block.InsertCountB);
            at = End(block);
        }

        Add(' ', diff.PiecesOld, at, Context);
        return $"@@ -{Range(blocks[0].DeleteStartA - lead, lines.Count(line => line[0] != '+'))} "
            + $"+{Range(blocks[0].InsertStartB - lead, lines.Count(line => line[0] != '-'))} @@\n{string.Concat(lines)}";
    }

    private static int End(DiffBlock block) => block.DeleteStartA + block.DeleteCountA;

    private static string Range(int start, int count) => count == 1 ? $"{start + 1}" : $"{(count == 0 ? start : start + 1)},{count}";
}
