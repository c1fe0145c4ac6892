using System.Collections.Concurrent;
using System.Globalization;
using System.Runtime.CompilerServices;
using System.Text;
using System.Text.RegularExpressions;

namespace MiniKube.Machinery.Hosting.Metrics;

/// <summary>A named family of series that differ in their label values.</summary>
public abstract class Metric(string name, string help, string type)
{
    public string Name => name;

    internal void Write(StringBuilder text)
    {
        text.Append("# HELP ")
            .Append(name)
            .Append(' ')
            .Append(help.Replace("\\", "\\\\", StringComparison.Ordinal).Replace("\n", "\\n", StringComparison.Ordinal))
            .Append('\n');
        text.Append("# TYPE ").Append(name).Append(' ').Append(type).Append('\n');
        WriteSeries(text);
    }

    internal virtual void RemoveMatching(Predicate<IReadOnlyDictionary<string, string>> matches)
    {
    }

    protected abstract void WriteSeries(StringBuilder text);

    /// <summary>Sorts an atomic copy, because LINQ's own copy fails if a series is added or removed meanwhile.</summary>
    protected static IEnumerable<KeyValuePair<string, T>> Sorted<T>(ConcurrentDictionary<string, T> series) =>
        series.ToArray().OrderBy(s => s.Key, StringComparer.Ordinal);

    protected static void WriteSample(StringBuilder text, string series, string labels, double value) =>
        text.Append(series).Append(labels.Length == 0 ? "" : $"{{{labels}}}").Append(' ').Append(Number(value)).Append('\n');

    protected static string Number(double value) =>
        double.IsPositiveInfinity(value)
            ? "+Inf"
            : double.IsNegativeInfinity(value)
            ? "-Inf"
            : value.ToString("R", CultureInfo.InvariantCulture);

    private protected static string Escape(string value) => value.AsSpan().ContainsAny('\\', '"', '\n')
        ? value.Replace("\\", "\\\\", StringComparison.Ordinal)
            .Replace("\"", "\\\"", StringComparison.Ordinal)
            .Replace("\n", "\\n", StringComparison.Ordinal)
        : value;
}

/// <summary>A family with labels; <typeparamref name="TSeries"/> holds one combination of label values.</summary>
public abstract class LabelledMetric<TSeries>(string name, string help, string type, string[] labels) : Metric(name, help, type)
    where TSeries : class
{
    private readonly ConcurrentDictionary<string, TSeries> _series = new(StringComparer.Ordinal);

    /// <summary>The series of these label values, in the order of the labels. Keep it where it is used often.</summary>
    public TSeries With(params ReadOnlySpan<string> values)
    {
        if (values.Length != labels.Length)
            throw new ArgumentException($"{Name} has {labels.Length} labels, not {values.Length}", nameof(values));
        var key = Key(values, stackalloc char[256]);
        if (!_series.GetAlternateLookup<ReadOnlySpan<char>>().TryGetValue(key.Text, out var series))
            series = _series.GetOrAdd(key.ToString(), _ => Create());
        key.Clear();
        return series;
    }

    /// <summary>Forgets a series whose subject is gone.</summary>
    public void Remove(params ReadOnlySpan<string> values) => _series.TryRemove(Key(values, []).ToStringAndClear(), out _);

    internal override void RemoveMatching(Predicate<IReadOnlyDictionary<string, string>> matches)
    {
        var values = new Dictionary<string, string>(StringComparer.Ordinal);
        foreach (var (key, _) in _series)
        {
            ReadKey(key, values);
            if (matches(values)) _series.TryRemove(key, out _);
        }
    }

    protected abstract TSeries Create();

    protected abstract void WriteOne(StringBuilder text, string labelText, TSeries series);

    protected override void WriteSeries(StringBuilder text)
    {
        if (labels.Length == 0) With();
        foreach (var (key, series) in Sorted(_series)) WriteOne(text, key, series);
    }

    /// <param name="buffer">A longer key is built in a rented array.</param>
    private DefaultInterpolatedStringHandler Key(scoped ReadOnlySpan<string> values, Span<char> buffer)
    {
        var key = new DefaultInterpolatedStringHandler(0, 0, null, buffer);
        for (var i = 0; i < values.Length; i++)
        {
            if (i > 0) key.AppendLiteral(",");
            key.AppendLiteral(labels[i]);
            key.AppendLiteral("=\"");
            key.AppendFormatted(Escape(values[i]));
            key.AppendLiteral("\"");
        }

        return key;
    }

    private void ReadKey(string key, Dictionary<string, string> values)
    {
        var end = -1;
        foreach (var label in labels)
        {
            var start = end = key.IndexOf('"', end + 1) + 1;
            while (key[end] != '"') end += key[end] == '\\' ? 2 : 1;
            values[label] = Regex.Unescape(key[start..end]);
        }
    }
}

/// <summary>A number that several threads change.</summary>
public sealed class MetricValue
{
    private double _value;

    public double Value => Volatile.Read(ref _value);

    public void Set(double value) => Volatile.Write(ref _value, value);

    public void Add(double amount)
    {
        double seen, next;
        do
        {
            seen = Volatile.Read(ref _value);
            next = seen + amount;
        }
        while (BitConverter.DoubleToInt64Bits(Interlocked.CompareExchange(ref _value, next, seen)) != BitConverter.DoubleToInt64Bits(seen));
    }

    public void Increment() => Add(1);
}

/// <summary>Only grows.</summary>
public sealed class Counter(string name, string help, string[] labels) : LabelledMetric<MetricValue>(name, help, "counter", labels)
{
    public void Increment(double amount = 1) => With().Add(amount);

    protected override MetricValue Create() => new();

    protected override void WriteOne(StringBuilder text, string labelText, MetricValue series) =>
        WriteSample(text, Name, labelText, series.Value);
}

/// <summary>Goes up and down.</summary>
public sealed class Gauge(string name, string help, string[] labels) : LabelledMetric<MetricValue>(name, help, "gauge", labels)
{
    public void Set(double value) => With().Set(value);

    public void Add(double amount) => With().Add(amount);

    protected override MetricValue Create() => new();

    protected override void WriteOne(StringBuilder text, string labelText, MetricValue series) =>
        WriteSample(text, Name, labelText, series.Value);
}

internal sealed class CollectedMetric(string name, string help, string type, string[] labels,
    Func<IEnumerable<(string[] Labels, double Value)>> read) : Metric(name, help, type)
{
    protected override void WriteSeries(StringBuilder text)
    {
        foreach (var (values, value) in read())
            WriteSample(text, Name, string.Join(',', labels.Zip(values, (label, v) => $"{label}=\"{Escape(v)}\"")), value);
    }
}

internal sealed class ObservedMetric(string name, string help, string type)
    : Metric(name, help, type)
{
    private readonly ConcurrentDictionary<string, Func<double>> _series = new(StringComparer.Ordinal);

    public void Add(string labels, Func<double> read) => _series[labels] = read;

    protected override void WriteSeries(StringBuilder text)
    {
        foreach (var (labels, read) in Sorted(_series)) WriteSample(text, Name, labels, read());
    }
}
