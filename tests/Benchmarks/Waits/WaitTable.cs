using System.Globalization;
using MiniKube.Benchmarks.Cluster;

namespace MiniKube.Benchmarks.Waits;

/// <summary>The seconds of each wait for each build. Rows and columns keep the order in which they were first measured.</summary>
internal sealed class WaitTable
{
    private readonly List<(string Row, string Column, double Seconds)> _times = [];

    public void Add(string row, string column, double seconds) => _times.Add((row, column, seconds));

    /// <summary>A table in Markdown, with the median of the rounds in each cell. A wait that a column lacks is left empty.</summary>
    public IEnumerable<string> Lines()
    {
        var columns = _times.Select(time => time.Column).Distinct().ToList();
        yield return Line(["Wait, in seconds", .. columns]);
        yield return $"|{string.Concat(Enumerable.Repeat("---|", columns.Count + 1))}";
        foreach (var row in _times.GroupBy(time => time.Row))
        {
            var rounds = row.ToLookup(time => time.Column, time => time.Seconds);
            yield return Line([row.Key, .. columns.Select(column => rounds.Contains(column) ? Text(Finding.Median(rounds[column])) : "")]);
        }
    }

    private static string Line(IEnumerable<string> cells) => $"| {string.Join(" | ", cells)} |";

    private static string Text(double seconds)
    {
        var format = seconds switch
        {
            < 1 => "0.00",
            < 20 => "0.0",
            _ => "0",
        };
        return seconds.ToString(format, CultureInfo.InvariantCulture);
    }
}
