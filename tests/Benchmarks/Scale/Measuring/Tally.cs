using MiniKube.Benchmarks.Scale.Results;

namespace MiniKube.Benchmarks.Scale.Measuring;

/// <summary>The distributions of all kinds of calls and of the starts of pods. Thread-safe.</summary>
internal sealed class Tally
{
    private readonly Lock _gate = new();
    private readonly Dictionary<(Measure Measure, string Name), Distribution> _series = [];

    public void Add(Measure measure, string name, double seconds)
    {
        lock (_gate) Series(measure, name).Add(seconds);
    }

    public void Add(Measure measure, string name, double from, double to, long count)
    {
        lock (_gate) Series(measure, name).Add(from, to, count);
    }

    /// <param name="other">Must not change meanwhile.</param>
    public Tally Add(Tally other)
    {
        lock (_gate)
        {
            foreach (var ((measure, name), values) in other._series) Series(measure, name).Add(values);
        }

        return this;
    }

    /// <summary>Returns what has been counted, and starts again.</summary>
    public Tally Take()
    {
        lock (_gate)
        {
            var taken = new Tally().Add(this);
            _series.Clear();
            return taken;
        }
    }

    /// <summary>For each measure, the slowest come first.</summary>
    public List<Figure> Figures()
    {
        lock (_gate)
        {
            var all = _series
                .Select(s => new Figure(s.Key.Measure, s.Key.Name, s.Value.Count, s.Value.Quantile(.5), s.Value.Quantile(.99)));
            return [.. all.OrderBy(figure => figure.Measure).ThenByDescending(figure => figure.P99)];
        }
    }

    private Distribution Series(Measure measure, string name) =>
        _series.TryGetValue((measure, name), out var values) ? values : _series[(measure, name)] = new Distribution();
}
