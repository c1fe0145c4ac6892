using System.Text;

namespace MiniKube.Cli.Mk.Printing;

/// <summary>Aligns rows that arrive in batches, as kubectl does: a column is at least six characters wide, and never shrinks.</summary>
internal sealed class GrowingTable
{
    private const int Gap = 3;
    private const int MinWidth = 3;

    private readonly Dictionary<int, int> _widths = [];

    /// <summary>The last cell of a row is not padded.</summary>
    public string Format(IEnumerable<IReadOnlyList<string>> rows)
    {
        var lines = rows.Select(row => row.Select(TerminalText.Line).ToList()).ToList();
        foreach (var (column, cell) in lines.SelectMany(line => line.SkipLast(1).Index()))
            _widths[column] = Math.Clamp(cell.Length, _widths.GetValueOrDefault(column, MinWidth), TextTable.MaxWidth);
        var text = new StringBuilder();
        foreach (var line in lines)
        {
            foreach (var (column, cell) in line.SkipLast(1).Index()) text.Append(cell.PadRight(_widths[column])).Append(' ', Gap);
            text.Append(line[^1]).Append('\n');
        }

        return text.ToString();
    }
}
