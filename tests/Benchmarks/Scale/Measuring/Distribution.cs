namespace MiniKube.Benchmarks.Scale.Measuring;

/// <summary>A histogram of seconds that keeps only the buckets that are in use.</summary>
internal sealed class Distribution
{
    private readonly SortedDictionary<(double From, double To), long> _buckets = [];

    public long Count { get; private set; }

    /// <summary>Counts a value with two significant digits, so the limits of the objectives are bounds of buckets.</summary>
    public void Add(double seconds)
    {
        seconds = Math.Max(seconds, 0.001);
        var width = Math.Pow(10, Math.Ceiling(Math.Log10(seconds)) - 2);
        var steps = Math.Ceiling(Math.Round(seconds / width, 6));
        Add(Math.Round((steps - 1) * width, 6), Math.Round(steps * width, 6), 1);
    }

    /// <summary>Counts values that are greater than <paramref name="from"/> and at most <paramref name="to"/>.</summary>
    public void Add(double from, double to, long count)
    {
        _buckets[(from, to)] = _buckets.GetValueOrDefault((from, to)) + count;
        Count += count;
    }

    public void Add(Distribution other)
    {
        foreach (var ((from, to), count) in other._buckets) Add(from, to, count);
    }

    /// <summary>Interpolates within a bucket, as <c>histogram_quantile</c> of Prometheus does. 0 if there are no values.</summary>
    public double Quantile(double share)
    {
        var rank = share * Count;
        foreach (var ((from, to), count) in _buckets)
        {
            if (rank <= count) return double.IsFinite(to) ? from + ((to - from) * rank / count) : from;
            rank -= count;
        }

        return 0;
    }
}
