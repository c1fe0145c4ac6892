namespace MiniKube.Testing.Local;

/// <summary>Finds the name that a program has looked up in vain. One lookup is a query for each domain of the search path and one for the
/// name itself, so a failed query alone means nothing. Thread-safe.</summary>
internal sealed class FailedLookups
{
    private const string Domain = ".cluster.local";
    private const int MaxQueries = 1000;

    /// <summary>For each query without a result, whether it was reported as the lookup of a Service.</summary>
    private readonly Dictionary<string, bool> _failed = new(StringComparer.Ordinal);

    /// <param name="query">A name without addresses.</param>
    /// <param name="service">The Service that the query names in a namespace that exists, or null.</param>
    /// <returns>Null unless the query shows that a lookup has failed.</returns>
    public FailedCall? Add(string query, string? service)
    {
        lock (_failed)
        {
            if (_failed.Count == MaxQueries) _failed.Clear();
            _failed[query] = service is not null;
            if (service is not null) return new FailedCall(service);
            if (NameOf(query) is not { } name || name.EndsWith(".arpa", StringComparison.Ordinal)) return null;

            var isReported = _failed.Any(other => other.Value && $"{other.Key}.".StartsWith($"{name}.", StringComparison.Ordinal));
            if (isReported) return null;
            var isOfCluster = name.EndsWith(".svc", StringComparison.Ordinal) || name.EndsWith(Domain, StringComparison.Ordinal);
            return new FailedCall(name) { IsOutside = !isOfCluster };
        }
    }

    /// <summary>A name in the cluster's domain was meant literally if the search path has been appended to it too.</summary>
    private string? NameOf(string query)
    {
        if (!query.EndsWith(Domain, StringComparison.Ordinal) || _failed.ContainsKey(query + Domain)) return query;
        var withoutDomain = query[..^Domain.Length];
        return withoutDomain.EndsWith(Domain, StringComparison.Ordinal) && _failed.ContainsKey(withoutDomain) ? withoutDomain : null;
    }
}
