using System.Diagnostics.Metrics;
using System.Text;
using MiniKube.Machinery.Limits;

namespace MiniKube.Machinery.Hosting.Metrics;

/// <summary>How often each <see cref="Limit"/> of the process was reached. A limit appears once its code has been loaded.</summary>
internal sealed class LimitMetric() : Metric(MetricName, "Times that a limit of MiniKube refused, delayed or dropped something.", "counter")
{
    public const string MetricName = "minikube_limit_reached_total";

    protected override void WriteSeries(StringBuilder text)
    {
        var counts = new SortedDictionary<string, long>(StringComparer.Ordinal);
        using var listener = new MeterListener();
        listener.InstrumentPublished = (counter, l) =>
        {
            if (counter.Meter.Name == Limit.MeterName) l.EnableMeasurementEvents(counter);
        };
        listener.SetMeasurementEventCallback<long>((counter, n, _, _) => counts[counter.Name] = counts.GetValueOrDefault(counter.Name) + n);
        listener.Start();
        listener.RecordObservableInstruments();
        foreach (var (limit, count) in counts) WriteSample(text, Name, $"limit=\"{limit}\"", count);
    }
}
