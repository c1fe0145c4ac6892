using System.Globalization;
using MiniKube.Benchmarks.Charts;
using MiniKube.Benchmarks.Store.Load;

namespace MiniKube.Benchmarks.Store;

/// <summary>
/// Prints the rows side by side as they come. Every row ends in how many times better ours is, and says if that is behind etcd or below a
/// goal.
/// </summary>
internal sealed class StoreTable(TextWriter output)
{
    public const string MemoryAfterGets = "memory after the cold gets";

    private static readonly Dictionary<string, double> Goals = new()
    {
        [ColdBenchmark.Linearizable] = 1.5,
        [ColdBenchmark.Serializable] = 1.5,
        ["get-linearizable-100"] = 1.5,
        ["get-serializable-100"] = 1.5,
        [MemoryAfterGets] = 1,
    };

    private readonly List<Ratio> _ratios = [];

    /// <summary>Of the rows so far that were measured for both stores.</summary>
    public IReadOnlyList<Ratio> Ratios => _ratios;

    /// <param name="etcdVersion">The heading of its column.</param>
    public void Head(string etcdVersion) => Line("workload", etcdVersion, "mk-store", "p99", "ratio");

    /// <summary>A row where more calls a second are better; the column before the ratio is etcd's p99 over ours.</summary>
    public void Rates(string name, Measurement? etcd, Measurement? ours) =>
        Row(name, Text(etcd), Text(ours), etcd?.P99 / ours?.P99, ours?.Rate / etcd?.Rate);

    /// <summary>A row where less is better.</summary>
    public void Costs(string name, string unit, double? etcd, double? ours) =>
        Row(name, Amount(etcd, unit), Amount(ours, unit), null, etcd / ours);

    /// <summary>
    /// What the machine had to do with the row above: how much of the time it stood still, and the calls that noticed nothing of it.
    /// </summary>
    public void Pauses(Measurement? etcd, Measurement? ours) =>
        Line("  without pauses", Quiet(etcd), Quiet(ours), Times(etcd?.QuietP99 / ours?.QuietP99), "");

    /// <summary>Every round's slowest calls, a number for each tenth of a second.</summary>
    public void Timelines(IEnumerable<Measurement> etcd, IEnumerable<Measurement> ours)
    {
        foreach (var (kind, rounds) in new[] { ("etcd", etcd), ("ours", ours) })
        {
            foreach (var round in rounds)
                output.WriteLine(
                    $"  {kind} ms: {string.Join(' ', round.Timeline.Select(m => m.ToString("F0", CultureInfo.InvariantCulture)))}");
        }
    }

    private void Row(string name, string etcd, string ours, double? p99, double? ratio)
    {
        Line(name, etcd, ours, Times(p99), Times(ratio), string.Join(", ", Remarks(name, p99, ratio)));
        if (ratio is { } value) _ratios.Add(new Ratio($"store: {name}", value));
    }

    private static IEnumerable<string> Remarks(string name, double? p99, double? ratio)
    {
        if (ratio < 1) yield return "BEHIND";
        if (p99 < 1) yield return "p99 BEHIND";
        if (ratio is not null && Goals.TryGetValue(name, out var goal))
            yield return string.Create(CultureInfo.InvariantCulture, $"goal {goal}x {(ratio >= goal ? "met" : "MISSED")}");
    }

    private void Line(string name, string etcd, string ours, string p99, string ratio, string remarks = "") =>
        output.WriteLine($"{name,-34}{etcd,-48}{ours,-48}{p99,7}{ratio,9}  {remarks}".TrimEnd());

    private static string Text(Measurement? m) => m is null
        ? "-"
        : string.Create(CultureInfo.InvariantCulture, $"{m.Rate:F0}/s p50 {m.P50:F1} p99 {m.P99:F1} ms {m.Cores * 1e6 / m.Rate:F0} cpu-us");

    private static string Quiet(Measurement? m) => m is null
        ? "-"
        : string.Create(CultureInfo.InvariantCulture, $"paused {m.Paused * 1000:F0} ms/s, p99 else {m.QuietP99:F1} ms");

    private static string Amount(double? value, string unit) =>
        value is null ? "-" : string.Create(CultureInfo.InvariantCulture, $"{value:F2} {unit}");

    private static string Times(double? ratio) => ratio is null ? "" : string.Create(CultureInfo.InvariantCulture, $"{ratio:F2}x");
}
