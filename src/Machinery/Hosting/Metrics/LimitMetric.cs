using System.Diagnostics.Metrics;
using System.Text;
using MiniKube.Machinery.Limits;

namespace MiniKube.Machinery.Hosting.Metrics;

/// <summary>How often each <see cref="Limit"/> of the process was reached. A limit appears once its code has been loaded.</summary>
internal sealed class LimitMetric() : Metric(MetricName, "Times that a limit of MiniKube refused, delayed or dropped something.", "counter")
{
    public const string MetricName = "minikube_limit_reached_total";

    /// <summary>The values of <see cref="Limit.AgeMeterName"/>, without the limits that have done no harm.</summary>
    public static IEnumerable<(string[] Labels, double Value)> Ages() => Read(Limit.AgeMeterName).Where(limit => limit.Value >= 0)
        .GroupBy(limit => limit.Name, limit => limit.Value).Select(same => (new[] { same.Key }, (double)same.Min()));

    protected override void WriteSeries(StringBuilder text)
    {
        foreach (var same in Read(Limit.MeterName).GroupBy(limit => limit.Name, limit => limit.Value))
            WriteSample(text, Name, $"limit=\"{same.Key}\"", same.Sum());
    }

    private static IEnumerable<(string Name, long Value)> Read(string meter)
    {
        List<(string Name, long Value)> values = [];
        using var listener = new MeterListener();
        listener.InstrumentPublished = (counter, l) =>
        {
            if (counter.Meter.Name == meter) l.EnableMeasurementEvents(counter);
        };
        listener.SetMeasurementEventCallback<long>((counter, n, _, _) => values.Add((counter.Name, n)));
        listener.Start();
        listener.RecordObservableInstruments();
        return values.OrderBy(limit => limit.Name, StringComparer.Ordinal);
    }
}
