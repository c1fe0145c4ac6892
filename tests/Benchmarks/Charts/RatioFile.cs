using System.Globalization;

namespace MiniKube.Benchmarks.Charts;

/// <summary>The rows of a <see cref="RatioChart"/> as text: a label, a tab and a number on each line.</summary>
internal static class RatioFile
{
    private const int MaxCharacters = 1_000_000;

    public static void Write(string path, IEnumerable<Ratio> rows) => File.WriteAllLines(path, rows.Select(Line));

    /// <exception cref="FormatException">The file has no rows, or a line that is not a row.</exception>
    public static List<Ratio> Read(string path)
    {
        using var reader = new StreamReader(path);
        var text = new char[MaxCharacters + 1];
        var length = reader.ReadBlock(text);
        return length <= MaxCharacters
            ? Parse(path, new string(text, 0, length))
            : throw new FormatException($"{path}: the file is too large to be a list of ratios");
    }

    internal static string Line(Ratio row) => RatioChart.IsMeasured(row)
        ? string.Create(CultureInfo.InvariantCulture, $"{row.Label}\t{row.Value:0.###}")
        : $"{row.Label}\t{RatioChart.NotMeasured}";

    internal static List<Ratio> Parse(string path, string text)
    {
        List<Ratio> rows =
        [
            .. from line in text.Split('\n').Select(line => line.TrimEnd('\r')).Index()
               where line.Item.Length > 0
               select Row($"{path}:{line.Index + 1}", line.Item),
        ];
        return rows.Count > 0 ? rows : throw new FormatException($"{path}:1: the file has no rows");
    }

    /// <summary>An error does not repeat the line, which may be long or binary.</summary>
    private static Ratio Row(string place, string line)
    {
        if (line.Split('\t') is not [{ Length: > 0 } label, var number])
            throw new FormatException($"{place}: a line must be a label, a tab and a number");
        if (!Svg.IsPrintable(label)) throw new FormatException($"{place}: the label must be UTF-8 text without control characters");
        if (number == RatioChart.NotMeasured) return new Ratio(label, double.NaN);
        return double.TryParse(number, NumberStyles.Float, CultureInfo.InvariantCulture, out var value) && value is >= 0.001 and <= 10_000
            ? new Ratio(label, value)
            : throw new FormatException($"{place}: the ratio must be a number between 0.001 and 10000, such as 1.5");
    }
}
