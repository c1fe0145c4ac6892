using System.Diagnostics.Metrics;

namespace MiniKube.Machinery.Hosting.Metrics;

/// <summary>Adds the metrics that all components have to a registry, until it is disposed: the version, and the instruments of the client
/// library. As in client-go, those cover all clients and work queues of the process.</summary>
public sealed class ComponentMetrics : IDisposable
{
    private const string ClientMeter = "MiniKube.Client";

    private readonly MeterListener _listener = new();
    private readonly MetricRegistry _registry;

    public ComponentMetrics(MetricRegistry registry)
    {
        _registry = registry;
        BuildInfo.AddTo(registry);
        _listener.InstrumentPublished = (instrument, listener) =>
        {
            if (instrument.Meter.Name == ClientMeter) listener.EnableMeasurementEvents(instrument, new Export(registry, instrument));
        };
        // An instrument that ends during a scrape may still be read, without its state.
        _listener.SetMeasurementEventCallback<double>((_, value, tags, export) => (export as Export)?.Record(value, tags));
        _listener.MeasurementsCompleted = (_, export) => (export as Export)?.End();
        _listener.Start();
        registry.Rendering += _listener.RecordObservableInstruments;
    }

    public void Dispose()
    {
        _registry.Rendering -= _listener.RecordObservableInstruments;
        _listener.Dispose();
    }

    /// <summary>Copies one instrument, whose measurements must all have the same tags in the same order.</summary>
    private sealed class Export(MetricRegistry registry, Instrument instrument)
    {
        private readonly Lock _gate = new();
        private Metric? _metric;
        private string[]? _gaugeLabels;
        private bool _ended;

        public void Record(double value, ReadOnlySpan<KeyValuePair<string, object?>> tags)
        {
            var labels = new string[tags.Length];
            for (var i = 0; i < tags.Length; i++) labels[i] = tags[i].Value?.ToString() ?? "";
            switch (_metric ??= Create([.. tags.ToArray().Select(tag => tag.Key)]))
            {
                case Histogram histogram:
                    histogram.With(labels).Observe(value);
                    break;
                case Counter counter:
                    counter.With(labels).Add(value);
                    break;
                case Gauge gauge:
                    lock (_gate)
                    {
                        _gaugeLabels = labels;
                        if (!_ended) gauge.With(labels).Set(value);
                    }

                    break;
            }
        }

        /// <summary>Removes the series of a gauge, so that a process that has stopped leading does not report its last value.</summary>
        public void End()
        {
            lock (_gate)
            {
                _ended = true;
                if (_metric is Gauge gauge && _gaugeLabels is { } labels) gauge.Remove(labels);
            }
        }

        private Metric Create(string[] labels)
        {
            var (name, help) = (instrument.Name, instrument.Description ?? "");
            return instrument switch
            {
                Histogram<double> histogram =>
                    registry.Histogram(name, help, [.. histogram.Advice?.HistogramBucketBoundaries ?? []], labels),
                Counter<double> => registry.Counter(name, help, labels),
                _ => registry.Gauge(name, help, labels),
            };
        }
    }
}
