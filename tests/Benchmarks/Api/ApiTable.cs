using System.Globalization;
using MiniKube.Benchmarks.Charts;

namespace MiniKube.Benchmarks.Api;

/// <summary>What one round of a row has measured.</summary>
/// <param name="Unit">For <c>/s</c>, more is better. For the others, less is.</param>
/// <param name="Cost">Of one request or event.</param>
/// <param name="Goal">The ratio to kube-apiserver that we aim for.</param>
internal sealed record ApiResult(string Name, double Value, string Unit, CpuTimes? Cost = null, double? Goal = null)
{
    public const double UsualGoal = 5;
}

/// <summary>The CPU time of the three processes that share the machine. A busy machine changes it less than a rate.</summary>
internal sealed record CpuTimes(TimeSpan Server, TimeSpan Store, TimeSpan Client)
{
    public CpuTimes Since(CpuTimes start, int count) =>
        new((Server - start.Server) / count, (Store - start.Store) / count, (Client - start.Client) / count);

    public override string ToString() => string.Create(CultureInfo.InvariantCulture,
        $"{Server.TotalMicroseconds:F0}, {Store.TotalMicroseconds:F0}, {Client.TotalMicroseconds:F0}");
}

/// <summary>An API server on a store, and the results of all its rounds.</summary>
internal sealed record ApiColumn(string Title, string Program, string Store)
{
    public bool IsTraced { get; init; }

    public List<ApiResult> Results { get; } = [];

    public List<ApiResult> Sorted(string name) => [.. Results.Where(r => r.Name == name).OrderBy(r => r.Value)];

    /// <summary>The round with the median value; of two in the middle, the one with the greater value.</summary>
    public ApiResult Median(string name)
    {
        var rounds = Sorted(name);
        return rounds[rounds.Count / 2];
    }
}

/// <summary>The output of <c>mk bench apiserver</c>. A ratio compares the last column with the first.</summary>
/// <param name="hasPeer">Whether the first column is kube-apiserver. The goals apply only then.</param>
internal sealed class ApiTable(IReadOnlyList<ApiColumn> columns, bool hasPeer)
{
    private const int NameWidth = 48, CellWidth = 22;

    public IEnumerable<Ratio> Ratios => columns[0].Results.Select(r => r.Name).Distinct().Select(name =>
    {
        var (first, last) = (columns[0].Median(name), columns[^1].Median(name));
        return new Ratio(name, first.Unit == "/s" ? last.Value / first.Value : first.Value / last.Value);
    });

    public IEnumerable<string> Lines()
    {
        yield return Line("", c => c.Title, columns.Count > 1 ? "last to first" : "");
        foreach (var (name, ratio) in Ratios)
        {
            var row = columns[0].Median(name);
            var verdict = columns.Count > 1 ? Verdict(ratio, hasPeer ? row.Goal : null) : "";
            yield return Line(name, c => $"{Number(c.Median(name).Value)} {row.Unit}", verdict);
            if (columns[0].Sorted(name).Count > 1)
                yield return Line("  range", c => $"{Number(c.Sorted(name)[0].Value)} to {Number(c.Sorted(name)[^1].Value)}");
            if (row.Cost is not null) yield return Line("  CPU µs: server, store, client", c => $"{c.Median(name).Cost}");
        }
    }

    /// <summary>The ratio is rounded down, so that a missed goal never looks met.</summary>
    internal static string Verdict(double ratio, double? goal)
    {
        var outcome = ratio >= goal ? "met" : "MISSED";
        var against = goal is null ? "" : string.Create(CultureInfo.InvariantCulture, $"  goal {goal}x {outcome}");
        return string.Create(CultureInfo.InvariantCulture, $"{Math.Floor(ratio * 100) / 100:F2}x{(ratio < 1 ? "  BEHIND" : "")}{against}");
    }

    private static string Number(double value) =>
        value.ToString(value < 10 ? "F2" : value < 100 ? "F1" : "F0", CultureInfo.InvariantCulture);

    private string Line(string name, Func<ApiColumn, string> cell, string verdict = "") =>
        $"{name,-NameWidth}{string.Concat(columns.Select(c => cell(c).PadLeft(CellWidth)))}   {verdict}".TrimEnd();
}
