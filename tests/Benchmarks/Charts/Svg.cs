using System.Globalization;
using System.Net;
using System.Text;

namespace MiniKube.Benchmarks.Charts;

/// <summary>An SVG picture that stands alone or inside a page. It has no background, and its colors are legible on white and on black,
/// because a page that shows it as an image may have another color scheme than the reader's system. All text is escaped.</summary>
internal sealed class Svg(int width, int height, string title)
{
    public const string Ink = "#757d87", Blue = "#2f81f7", Orange = "#d9730d", Red = "#e5484d";

    public static readonly IReadOnlyList<string> Palette = [Blue, Orange, "#2a9d5c", "#a371f7", "#db61a2", "#1b9aaa", "#a68a00", Ink];

    private readonly StringBuilder _body = new();

    /// <summary>False for control characters, for those that XML forbids, and for the one that replaces bytes that are not UTF-8.</summary>
    public static bool IsPrintable(string text) => !text.Any(c => char.IsControl(c) || c >= '\uFFFD');

    /// <param name="anchor"><c>start</c>, <c>middle</c> or <c>end</c>.</param>
    public void Text(double x, double y, string text, string anchor = "start", string color = Ink, bool isBold = false) =>
        Add($"<text x='{x:0.#}' y='{y:0.#}' text-anchor='{anchor}' fill='{color}' font-weight='{(isBold ? 600 : 400)}'>{E(text)}</text>");

    public void Box(double x, double y, double boxWidth, double boxHeight, string color) =>
        Add($"<rect x='{x:0.#}' y='{y:0.#}' width='{boxWidth:0.#}' height='{boxHeight:0.#}' rx='2' fill='{color}'/>");

    public void Grid((double X, double Y) from, (double X, double Y) to) => Path([from, to], $"stroke='{Ink}' stroke-opacity='.25'");

    public void Dashes((double X, double Y) from, (double X, double Y) to, string color) =>
        Path([from, to], $"stroke='{color}' stroke-dasharray='5 4' stroke-width='1.25'");

    /// <summary>A single point is drawn as a dot.</summary>
    public void Curve(IReadOnlyList<(double X, double Y)> points, string color) => Path(points.Count == 1 ? [points[0], points[0]] : points,
        $"stroke='{color}' stroke-width='{(points.Count == 1 ? 4 : 2)}' stroke-linejoin='round' stroke-linecap='round'");

    public override string ToString() => string.Create(CultureInfo.InvariantCulture,
        $"""
        <svg xmlns='http://www.w3.org/2000/svg' viewBox='0 0 {width} {height}' width='{width}' height='{height}' role='img'
         font-family='system-ui, sans-serif' font-size='13'>
        <title>{E(title)}</title>
        {_body}</svg>

        """);

    private static string E(string text) => WebUtility.HtmlEncode(text);

    private void Path(IEnumerable<(double X, double Y)> points, string style)
    {
        var steps = points.Select(point => string.Create(CultureInfo.InvariantCulture, $"{point.X:0.#},{point.Y:0.#}"));
        Add($"<polyline points='{string.Join(' ', steps)}' fill='none' {style}/>");
    }

    private void Add(FormattableString element) => _body.Append(element.ToString(CultureInfo.InvariantCulture)).Append('\n');
}
