namespace MiniKube.Addons.Gateway.Routing;

/// <summary>Host patterns: a name, <c>*.</c> and a name, or the empty string for all hosts.</summary>
internal static class HostPattern
{
    /// <summary>The pattern for the hosts that both match; null if there are none.</summary>
    public static string? Intersection(string a, string b) => Covers(a, b) ? b : Covers(b, a) ? a : null;

    /// <summary>Higher for the more specific of two patterns that match the same host.</summary>
    public static int Specificity(string pattern) => pattern is "" or ['*', ..] ? pattern.Length : int.MaxValue;

    private static bool Covers(string wide, string narrow) => wide.Length == 0 || wide == narrow
        || (wide[0] == '*' && narrow.AsSpan().EndsWith(wide.AsSpan(1), StringComparison.Ordinal));
}

/// <summary>Values by <see cref="HostPattern"/>, in the order in which they were added.</summary>
/// <param name="wildcardIsOneLabel">True for Ingresses. In Gateway API, a wildcard stands for any number of labels.</param>
internal sealed class HostTable<T>(bool wildcardIsOneLabel = false)
{
    private readonly Dictionary<string, List<T>> _values = new(StringComparer.Ordinal);

    public IEnumerable<T> Values => _values.Values.SelectMany(values => values);

    public void Add(string pattern, T value)
    {
        if (!_values.TryGetValue(pattern, out var values)) _values[pattern] = values = [];
        values.Add(value);
    }

    public HostTable<T> ConvertAll(Converter<T, T> convert)
    {
        var converted = new HostTable<T>(wildcardIsOneLabel);
        foreach (var (pattern, values) in _values) converted._values[pattern] = values.ConvertAll(convert);
        return converted;
    }

    /// <summary>Equal values keep their order.</summary>
    public void SortDescending<TKey>(Func<T, TKey> key)
    {
        foreach (var pattern in _values.Keys.ToList()) _values[pattern] = [.. _values[pattern].OrderByDescending(key)];
    }

    /// <summary>The patterns that match the host, the most specific one first.</summary>
    /// <param name="host">In lower case, without a port.</param>
    public IEnumerable<(string Pattern, List<T> Values)> Find(string host)
    {
        if (_values.Count == 0) yield break;
        if (host.Length > 0 && _values.TryGetValue(host, out var exact)) yield return (host, exact);
        for (var dot = host.IndexOf('.'); dot > 0; dot = wildcardIsOneLabel ? -1 : host.IndexOf('.', dot + 1))
        {
            var pattern = string.Concat("*", host.AsSpan(dot));
            if (_values.TryGetValue(pattern, out var wildcard)) yield return (pattern, wildcard);
        }

        if (_values.TryGetValue("", out var all)) yield return ("", all);
    }
}
