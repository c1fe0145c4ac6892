using System.Globalization;

namespace MiniKube.Benchmarks.Charts;

/// <summary>The rows of a <see cref="RatioChart"/> as text: a label, a tab and a number on each line.</summary>
internal static class RatioFile
{
    public static void Write(string path, IEnumerable<Ratio> rows) =>
        File.WriteAllLines(path, rows.Select(row => string.Create(CultureInfo.InvariantCulture, $"{row.Label}\t{row.Value:0.###}")));

    /// <exception cref="FormatException">A line is not a row.</exception>
    public static IEnumerable<Ratio> Read(string path) => File.ReadLines(path).Where(line => line.Length > 0).Select(line =>
        line.Split('\t') is [var label, var number] && double.TryParse(number, CultureInfo.InvariantCulture, out var value)
            ? new Ratio(label, value)
            : throw new FormatException($"{path}: \"{line}\" must be a label, a tab and a number"));
}
