using System.Collections.Concurrent;

namespace MiniKube.ControlPlane.Scheduler.Framework;

/// <summary>Data that plugins keep between the steps of one scheduling cycle, by plugin. Safe for concurrent use.</summary>
public sealed class CycleState
{
    private readonly ConcurrentDictionary<string, object> _notes = new(StringComparer.Ordinal);
    private IFilterPlugin[]? _filters;

    /// <summary>Null if the attempt is not measured.</summary>
    public ExtensionPointTimer? Timer { get; init; }

    /// <summary>Filter plugins whose PreFilter returned Skip.</summary>
    public HashSet<string> SkippedFilters { get; } = new(StringComparer.Ordinal);

    /// <summary>The filters that run in this cycle, known as soon as PreFilter is complete.</summary>
    public ReadOnlySpan<IFilterPlugin> Filters(Profile profile) =>
        _filters ??= [.. profile.Filter.Where(f => !SkippedFilters.Contains(f.Name))];

    /// <summary>Score plugins whose PreScore returned Skip.</summary>
    public HashSet<string> SkippedScores { get; } = new(StringComparer.Ordinal);

    public void Write(string plugin, object note) => _notes[plugin] = note;

    public T? Read<T>(string plugin)
        where T : class => _notes.TryGetValue(plugin, out var note) ? note as T : null;
}
