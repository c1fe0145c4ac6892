using System.Globalization;

namespace MiniKube.Benchmarks.Charts;

internal sealed record Line(string Name, IReadOnlyList<(double Seconds, double Value)> Points);

/// <summary>A moment at which something happened.</summary>
internal sealed record Mark(double Seconds, string Label, string Color);

/// <summary>Lines over time, with a legend below them.</summary>
/// <param name="Format">Labels a value.</param>
internal sealed record TimeChart(string Title, Func<double, string> Format, IReadOnlyList<Line> Lines)
{
    private const int Width = 560, Left = 62, Right = Width - 18, Top = 36, Bottom = 216, LegendColumns = 3, Row = 18;

    private static readonly double[] RoundNumbers = [1, 2, 5, 10], RoundSeconds = [5, 10, 30, 60, 120, 300, 600, 1800, 3600, 14400];

    public IReadOnlyList<Mark> Marks { get; init; } = [];

    /// <summary>An objective, drawn as a horizontal line.</summary>
    public double? Limit { get; init; }

    /// <summary>The axis covers at least this many seconds, so that several charts can have the same one.</summary>
    public double End { get; init; } = 10;

    public bool IsLogarithmic { get; init; }

    public string Draw()
    {
        var svg = new Svg(Width, Bottom + 34 + (Row * ((Lines.Count + LegendColumns - 1) / LegendColumns)), Title);
        var end = Lines.SelectMany(line => line.Points).Select(p => p.Seconds).Concat(Marks.Select(m => m.Seconds)).Append(End).Max();
        var ticks = Ticks([.. Lines.SelectMany(line => line.Points).Select(point => point.Value).Append(Limit ?? 1)]);
        svg.Text(0, 16, Title, isBold: true);
        foreach (var tick in ticks)
        {
            svg.Grid((Left, Y(tick)), (Right, Y(tick)));
            svg.Text(Left - 6, Y(tick) + 4, Format(tick), "end");
        }

        var step = RoundSeconds.FirstOrDefault(seconds => end / seconds <= 8, end);
        for (var at = 0.0; at <= end; at += step)
            svg.Text(X(at), Bottom + 18, string.Create(CultureInfo.InvariantCulture, $"{(int)at / 60}:{at % 60:00}"), "middle");
        foreach (var (index, mark) in Marks.Index()) DrawMark(svg, X(mark.Seconds), index, mark);
        foreach (var (index, line) in Lines.Index())
            DrawLine(svg, index, line.Name, [.. line.Points.Select(p => (X(p.Seconds), Y(p.Value)))]);
        if (Limit is { } limit)
        {
            svg.Dashes((Left, Y(limit)), (Right, Y(limit)), Svg.Red);
            svg.Text(Right, Y(limit) - 5, $"objective: {Format(limit)}", "end", Svg.Red);
        }

        return svg.ToString();

        double X(double seconds) => Left + (seconds / end * (Right - Left));

        double Y(double value) => Bottom - ((Bottom - Top) * (IsLogarithmic
            ? Math.Log(Math.Max(value, ticks[0]) / ticks[0]) / Math.Log(ticks[^1] / ticks[0])
            : value / ticks[^1]));
    }

    private static void DrawMark(Svg svg, double x, int index, Mark mark)
    {
        var isLeft = x < Width / 2;
        svg.Dashes((x, Top), (x, Bottom), mark.Color);
        svg.Text(x + (isLeft ? 5 : -5), Top + 14 + (index * 15), mark.Label, isLeft ? "start" : "end", mark.Color);
    }

    private static void DrawLine(Svg svg, int index, string name, IReadOnlyList<(double X, double Y)> points)
    {
        var color = Svg.Palette[index % Svg.Palette.Count];
        var (x, y) = (index % LegendColumns * (Width / LegendColumns), Bottom + 42 + (Row * (index / LegendColumns)));
        svg.Curve(points, color);
        svg.Box(x, y - 9, 10, 10, color);
        svg.Text(x + 15, y, name);
    }

    /// <summary>At least two round values, from the bottom of the axis to its top.</summary>
    private double[] Ticks(double[] values)
    {
        var most = Math.Max(values.Max(), 0.001);
        if (IsLogarithmic)
        {
            var (low, high) = ((int)Math.Floor(Math.Log10(Math.Max(values.Min(), 0.001))), (int)Math.Floor(Math.Log10(most)) + 1);
            return [.. Enumerable.Range(low, high - low + 1).Select(power => Math.Pow(10, power))];
        }

        var unit = Math.Pow(10, Math.Floor(Math.Log10(Math.Max(most / 5, 1))));
        var step = unit * RoundNumbers.First(factor => factor * unit * 5 >= most);
        return [.. Enumerable.Range(0, (int)Math.Ceiling(most / step) + 1).Select(n => n * step)];
    }
}
