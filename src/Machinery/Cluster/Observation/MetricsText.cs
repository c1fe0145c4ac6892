using System.Globalization;

namespace MiniKube.Machinery.Cluster.Observation;

/// <summary>The metrics of a process in the Prometheus text format.</summary>
public sealed class MetricsText(string text)
{
    /// <summary>The sum over all series of a metric; null if it has none.</summary>
    /// <param name="includes">Selects series by the text of their labels, such as <c>verb="GET",code="200"</c>.</param>
    public double? Sum(string name, Func<string, bool>? includes = null)
    {
        double? sum = null;
        foreach (var line in text.AsSpan().EnumerateLines())
        {
            if (!line.StartsWith(name, StringComparison.Ordinal) || line.Length <= name.Length || line[name.Length] is not (' ' or '{'))
                continue;
            var end = line.LastIndexOf(' ');
            if (includes is not null && !includes(line[name.Length..end].Trim("{}").ToString())) continue;
            if (double.TryParse(line[(end + 1)..], CultureInfo.InvariantCulture, out var value)) sum = (sum ?? 0) + value;
        }

        return sum;
    }

    /// <summary>The series of a metric that has labels, with the text of these.</summary>
    internal List<(string Labels, double Value)> Series(string name)
    {
        List<(string, double)> series = [];
        var start = name + "{";
        foreach (var line in text.AsSpan().EnumerateLines())
        {
            if (line.StartsWith(start, StringComparison.Ordinal) && line[start.Length..].ToString().Split("} ") is [var labels, var number])
                series.Add((labels, double.TryParse(number, CultureInfo.InvariantCulture, out var value) ? value : 0));
        }

        return series;
    }
}
