using System.Globalization;

namespace MiniKube.Benchmarks.Charts;

/// <param name="Value">Ours as a multiple of the original; above 1, ours is better.</param>
internal sealed record Ratio(string Label, double Value);

/// <summary>Horizontal bars that start at a line at 1×, on a logarithmic scale, so that half as fast looks as large as twice as
/// fast.</summary>
internal static class RatioChart
{
    public const string NotMeasured = "not measured";

    private const int Width = 820, Row = 24, Top = 40, Bottom = 30, ValueWidth = 52, LetterWidth = 7;

    /// <summary>Rows without a positive, finite value are drawn without a bar.</summary>
    public static string Draw(string title, IReadOnlyList<Ratio> rows)
    {
        var end = Top + (rows.Count * Row);
        var svg = new Svg(Width, end + Bottom, title);
        double[] powers = [-1, 1, .. rows.Where(IsMeasured).Select(row => Math.Log2(row.Value))];
        var (low, high) = (powers.Min(), powers.Max());
        var labels = Math.Min(Width / 2, rows.Select(row => row.Label.Length * LetterWidth).DefaultIfEmpty().Max());
        var left = labels + ValueWidth;
        svg.Text(0, 18, title, isBold: true);
        for (var power = Math.Ceiling(low); power <= high; power++)
        {
            svg.Grid((X(power), Top - 4), (X(power), end + 4));
            svg.Text(X(power), end + 20, Times(Math.Pow(2, power), "0.###"), "middle", isBold: power == 0);
        }

        foreach (var (index, row) in rows.Index())
        {
            var y = Top + (index * Row);
            svg.Text(0, y + 16, row.Label);
            if (IsMeasured(row)) Bar(y, row.Value);
            else svg.Text(X(0) + 6, y + 16, NotMeasured);
        }

        svg.Curve([(X(0), Top - 6), (X(0), end + 6)], Svg.Ink);
        return svg.ToString();

        double X(double power) => left + ((power - low) / (high - low) * (Width - ValueWidth - left));

        void Bar(int y, double value)
        {
            var (x, isAhead) = (X(Math.Log2(value)), value >= 1);
            var color = isAhead ? Svg.Blue : Svg.Orange;
            svg.Box(Math.Min(x, X(0)), y + 4, Math.Abs(x - X(0)), Row - 8, color);
            var text = Times(value, value < 0.01 ? "0.000" : value < 1 ? "0.00" : value < 10 ? "0.0" : "0");
            svg.Text(x + (isAhead ? 6 : -6), y + 16, text, isAhead ? "start" : "end", color, isBold: true);
        }
    }

    public static bool IsMeasured(Ratio row) => double.IsFinite(row.Value) && row.Value > 0;

    private static string Times(double value, string format) => value.ToString(format, CultureInfo.InvariantCulture) + "×";
}
