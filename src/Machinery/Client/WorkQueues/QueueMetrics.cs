using System.Diagnostics.Metrics;

namespace MiniKube.Machinery.Client.WorkQueues;

/// <summary>Measures a named queue, which reports each change while it holds <paramref name="gate"/>.</summary>
internal sealed class QueueMetrics<TKey>(string name, Lock gate, TimeProvider time)
    where TKey : notnull
{
    private readonly KeyValuePair<string, object?> _name = new("name", name);
    private readonly Dictionary<TKey, long> _added = [];
    private readonly Dictionary<TKey, long> _started = [];

    public string Name => name;

    public void Added(TKey key)
    {
        _added[key] = time.GetTimestamp();
        ClientMetrics.Adds.Add(1, _name);
    }

    /// <summary>Needs no lock.</summary>
    public void Delayed() => ClientMetrics.Retries.Add(1, _name);

    public void Removed(TKey key) => _added.Remove(key);

    public void Started(TKey key)
    {
        if (_added.Remove(key, out var added)) ClientMetrics.QueueDuration.Record(SecondsSince(added), _name);
        _started[key] = time.GetTimestamp();
    }

    public void Done(TKey key)
    {
        if (_started.Remove(key, out var started)) ClientMetrics.WorkDuration.Record(SecondsSince(started), _name);
    }

    /// <summary>Publishes the gauges until the result is disposed. The counters appear too, so that rates include the first key.</summary>
    public Meter Publish()
    {
        ClientMetrics.Adds.Add(0, _name);
        ClientMetrics.Retries.Add(0, _name);
        var meter = new Meter(ClientMetrics.MeterName);
        Gauge("workqueue_depth", "Keys that wait for a worker.", () => _added.Count);
        Gauge("workqueue_unfinished_work_seconds", "Time that all workers have spent on their current keys.",
            () => _started.Values.Sum(SecondsSince));
        Gauge("workqueue_longest_running_processor_seconds", "The longest time that a worker has spent on its current key.",
            () => _started.Values.Select(SecondsSince).DefaultIfEmpty().Max());
        return meter;

        void Gauge(string metric, string help, Func<double> read) => meter.CreateObservableGauge(metric, () =>
        {
            lock (gate) return new Measurement<double>(read(), _name);
        }, description: help);
    }

    private double SecondsSince(long timestamp) => time.GetElapsedTime(timestamp).TotalSeconds;
}
