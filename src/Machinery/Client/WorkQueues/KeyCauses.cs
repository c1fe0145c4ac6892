using MiniKube.Machinery.Tracing;

namespace MiniKube.Machinery.Client.WorkQueues;

/// <summary>Carries a trace through a queue: remembers the steps that added each key. Not thread-safe.</summary>
internal sealed class KeyCauses<TKey>
    where TKey : notnull
{
    private const int MaxCauses = 32;

    private readonly Dictionary<TKey, List<TraceStep>> _causes = [];

    public void Add(TKey key, TraceStep? cause)
    {
        if (cause is null) return;
        if (!_causes.TryGetValue(key, out var known)) _causes[key] = known = [];
        if (known.Contains(cause)) return;
        if (known.Count == MaxCauses) known.RemoveAt(MaxCauses / 2); // keeps the first and the latest
        known.Add(cause);
    }

    public IReadOnlyList<TraceStep> Take(TKey key) => _causes.Remove(key, out var known) ? known : Array.Empty<TraceStep>();
}
