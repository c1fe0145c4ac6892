using System.Globalization;
using System.Xml.Linq;
using MiniKube.Benchmarks.Charts;

namespace MiniKube.Benchmarks.Tests.Charts;

public sealed class ChartTests
{
    private const string Markup = "</text><script>'a' & \"b\"</script>";

    [Fact]
    public void Text_stays_text()
    {
        var overTime = new TimeChart(Markup, _ => "1", [new Line(Markup, [(1, 2)])]) { Marks = [new Mark(1, Markup, Svg.Ink)] };

        Assert.Equal(3, Elements(overTime.Draw(), "text").Count(text => text.Value == Markup));
        Assert.Equal(2, Elements(RatioChart.Draw(Markup, [new Ratio(Markup, 2)]), "text").Count(text => text.Value == Markup));
    }

    [Fact]
    public void Half_as_fast_is_as_long_as_twice_as_fast_and_on_the_other_side()
    {
        var chart = RatioChart.Draw("", [new("slower", 0.5), new("faster", 2), new("far ahead", 11), new("missing", double.NaN)]);

        var bars = Elements(chart, "rect").Select(bar => (X: (double)bar.Attribute("x")!, Width: (double)bar.Attribute("width")!)).ToList();

        Assert.Equal(3, bars.Count);
        Assert.Equal(bars[0].Width, bars[1].Width, 0.2);
        Assert.Equal(bars[0].X + bars[0].Width, bars[1].X, 0.2);
    }

    [Theory]
    [InlineData(0, false)]
    [InlineData(0, true)]
    [InlineData(150_000, false)]
    [InlineData(75, true)]
    public void Every_line_is_inside_the_picture(double value, bool isLogarithmic)
    {
        var chart = new TimeChart("", _ => "", [new Line("a", [(0, 0), (1800, value)]), new Line("b", [])])
        {
            IsLogarithmic = isLogarithmic,
            Limit = 5,
        };

        var points = Elements(chart.Draw(), "polyline").Select(line => line.Attribute("points")!.Value);

        Assert.All(points.SelectMany(text => text.Replace(',', ' ').Split(' ', StringSplitOptions.RemoveEmptyEntries)),
            number => Assert.InRange(double.Parse(number, CultureInfo.InvariantCulture), 0, 560));
    }

    [Theory]
    [InlineData("b\t1,5")]
    [InlineData("b\t-1")]
    [InlineData("b\t0")]
    [InlineData("b\tNaN")]
    [InlineData("b\t1e999")]
    [InlineData("b\t1e300")]
    [InlineData("b\t1e-300")]
    [InlineData("b\u0001\t2")]
    [InlineData("b 2")]
    public void A_wrong_row_is_refused_by_its_place_and_not_repeated(string line)
    {
        var message = Assert.Throws<FormatException>(() => RatioFile.Parse("file", $"a\t2\n\n{line}\n")).Message;

        Assert.StartsWith("file:3: ", message, StringComparison.Ordinal);
        Assert.DoesNotContain(line, message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_file_without_rows_is_refused() => Assert.Throws<FormatException>(() => RatioFile.Parse("file", "\n"));

    [Fact]
    public void What_a_benchmark_writes_can_be_read()
    {
        Ratio[] rows = [new("slower", 0.25), new("faster", 1234.5), new("missing", double.NaN)];

        Assert.Equal(rows, RatioFile.Parse("file", string.Join("\r\n", rows.Select(RatioFile.Line))));
    }

    private static IEnumerable<XElement> Elements(string svg, string name) =>
        XDocument.Parse(svg).Descendants().Where(element => element.Name.LocalName == name);
}
