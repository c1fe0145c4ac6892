using System.Globalization;
using System.Net;
using System.Text;
using MiniKube.Cli.Mk.Drills.Load;

namespace MiniKube.Cli.Mk.Drills.Report;

/// <summary>Draws, as SVG, how many requests of each kind were answered and how many failed over time, with a numbered line for each
/// event.</summary>
public static class LoadChart
{
    private const int Width = 920;
    private const int Left = 70;
    private const int Top = 22;
    private const int RowHeight = 64;
    private const int RowGap = 14;
    private const int MostBars = 240;

    /// <summary>With more events than this, their numbers would overlap, and only the faults get a line.</summary>
    private const int MostNumbers = 30;
    private static readonly TimeSpan ShortestStep = TimeSpan.FromMilliseconds(500);

    public static string Svg(DrillReport report)
    {
        var kinds = report.Served.Select(s => s.Kind).ToList();
        var height = Top + (kinds.Count * (RowHeight + RowGap)) + 10;
        var scale = (Width - Left) / Math.Max(1, report.Duration.TotalSeconds);
        var text = new StringBuilder(Text($"<svg viewBox=\"0 0 {Width} {height}\" role=\"img\" aria-label=\"Requests over time\">\n"));
        var step = ShortestStep * Math.Max(1, Math.Ceiling(report.Duration / ShortestStep / MostBars));
        for (var row = 0; row < kinds.Count; row++)
        {
            AppendRow(text, kinds[row], Count(report.Requests.Where(r => r.Kind == kinds[row]), step), Top + (row * (RowHeight + RowGap)),
                step.TotalSeconds * scale);
        }

        AppendEvents(text, report.Events, height - 20, scale);
        text.Append(Text($"<text x=\"{Left}\" y=\"{height - 6}\">0s</text>"));
        text.Append(Text($"<text x=\"{Width}\" y=\"{height - 6}\" text-anchor=\"end\">{report.Duration.TotalSeconds:0}s</text>\n"));
        return text.Append("</svg>\n").ToString();
    }

    /// <summary>The requests by the step in which they ended.</summary>
    public static SortedDictionary<int, (int Served, int Failed)> Count(IEnumerable<Request> requests, TimeSpan length)
    {
        var steps = new SortedDictionary<int, (int Served, int Failed)>();
        foreach (var request in requests)
        {
            var step = (int)((request.At + request.Took) / length);
            var (served, failed) = steps.GetValueOrDefault(step);
            steps[step] = request.Error is null ? (served + 1, failed) : (served, failed + 1);
        }

        return steps;
    }

    private static void AppendRow(StringBuilder text, RequestKind kind, SortedDictionary<int, (int Served, int Failed)> steps, int top,
        double stepWidth)
    {
        var unit = (double)RowHeight / Math.Max(1, steps.Values.Select(s => s.Served + s.Failed).DefaultIfEmpty().Max());
        var width = Math.Max(1, stepWidth - 0.5);
        text.Append(Text($"<text x=\"0\" y=\"{top + RowHeight}\">{WebUtility.HtmlEncode(DrillText.Name(kind))}</text>\n"));
        foreach (var (step, (served, failed)) in steps)
        {
            var x = Left + (step * stepWidth);
            AppendBar("ok", served, 0);
            AppendBar("bad", failed, served);

            void AppendBar(string style, int count, int below)
            {
                if (count == 0) return;
                var (y, height) = (top + RowHeight - ((count + below) * unit), count * unit);
                text.Append(Text(
                    $"<rect class=\"{style}\" x=\"{x:0.0}\" y=\"{y:0.0}\" width=\"{width:0.0}\" height=\"{height:0.0}\"/>\n"));
            }
        }
    }

    private static void AppendEvents(StringBuilder text, IReadOnlyList<TimelineEvent> events, int bottom, double scale)
    {
        for (var i = 0; i < events.Count; i++)
        {
            if (events.Count > MostNumbers && events[i].Kind is not (EventKind.Break or EventKind.Missed)) continue;
            var x = Left + (events[i].At.TotalSeconds * scale);
            text.Append(Text($"<line class=\"{events[i].Kind}\" x1=\"{x:0.0}\" x2=\"{x:0.0}\" y1=\"{Top - 6}\" y2=\"{bottom}\"/>"));
            if (events.Count > MostNumbers) continue;
            text.Append(Text($"<text class=\"number\" x=\"{x:0.0}\" y=\"{(i % 2 == 0 ? 8 : 15)}\">{i + 1}</text>\n"));
        }
    }

    private static string Text(FormattableString text) => text.ToString(CultureInfo.InvariantCulture);
}
