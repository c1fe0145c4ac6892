using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.FlowControl;

namespace MiniKube.ControlPlane.ApiServer.FlowControl;

/// <summary>The flow schemas and priority levels in force, compiled again when they have changed. Defaults that are not stored apply too.
/// </summary>
/// <param name="storedSchemas">Returns the stored schemas, or null while they have not been read.</param>
/// <param name="seats">The number of requests that the server works on at the same time.</param>
public sealed class FlowConfiguration(Func<ObjectSnapshot?> storedSchemas, Func<ObjectSnapshot?> storedLevels, SeatDispatcher dispatcher,
    FlowMetrics metrics, FlowStatus status, int seats)
{
    public const string Group = "flowcontrol.apiserver.k8s.io";
    private readonly Lock _gate = new();
    private volatile Compiled? _current;

    /// <summary>The schemas in the order in which they are tried. The last one matches every request.</summary>
    public IReadOnlyList<CompiledSchema> Current()
    {
        Compiled? current = _current;
        if (storedSchemas() is not { } schemas || storedLevels() is not { } levels)
            return (current ?? Update((-1, -1), [], [])).Schemas;
        (long, long) stamp = (schemas.LastChange, levels.LastChange);
        return (current is not null && current.Stamp == stamp ? current : Update(stamp, schemas.InNamespace(""), levels.InNamespace(""))).Schemas;
    }

    /// <summary>The limits of the levels. Each gets its share of the seats.</summary>
    public static IReadOnlyList<LevelLimits> Limits(IReadOnlyList<PriorityLevelConfiguration> levels, int seats)
    {
        int shares = Math.Max(1, levels.Sum(SharesOf));
        var result = new List<LevelLimits>(levels.Count);
        foreach (PriorityLevelConfiguration level in levels)
        {
            int nominal = (int)Math.Ceiling((double)seats * SharesOf(level) / shares);
            LimitedPriorityLevelConfiguration limited = level.Spec?.Limited ?? new LimitedPriorityLevelConfiguration();
            int lendable = level.Spec?.Exempt?.LendablePercent ?? limited.LendablePercent ?? 0;
            QueuingConfiguration? queuing = limited.LimitResponse?.Type == "Queue" ? limited.LimitResponse.Queuing : null;
            result.Add(new LevelLimits
            {
                Name = level.Name,
                Nominal = nominal,
                Min = nominal - Part(nominal, lendable),
                Max = limited.BorrowingLimitPercent is { } percent ? nominal + Part(nominal, percent) : int.MaxValue,
                Queues = queuing?.Queues ?? 0,
                HandSize = queuing?.HandSize ?? 0,
                QueueLength = queuing?.QueueLengthLimit ?? 0,
            });
        }
        return result;
    }

    private static int Part(int seats, int percent) =>
        (int)Math.Min(int.MaxValue / 2, Math.Round(seats * (percent / 100.0), MidpointRounding.AwayFromZero));

    private static int SharesOf(PriorityLevelConfiguration level) =>
        level.Spec?.Type == "Exempt"
            ? level.Spec.Exempt?.NominalConcurrencyShares ?? 0
            : level.Spec?.Limited?.NominalConcurrencyShares ?? 30;

    private Compiled Update((long, long) stamp, IEnumerable<StoredObject> schemas, IEnumerable<StoredObject> levels)
    {
        lock (_gate)
        {
            if (_current is { } current && current.Stamp == stamp)
                return current;
            return _current = new Compiled(stamp,
                Compile([.. schemas.Select(s => s.As<FlowSchema>())], [.. levels.Select(l => l.As<PriorityLevelConfiguration>())]));
        }
    }

    private List<CompiledSchema> Compile(List<FlowSchema> schemas, List<PriorityLevelConfiguration> levels)
    {
        // A default applies unless there is another object of its name: every server creates the missing ones within a minute.
        levels.AddRange([.. DefaultLevels.All.ExceptBy(levels.Select(l => l.Name), d => d.Name)]);
        schemas.AddRange([.. DefaultSchemas.All.ExceptBy(schemas.Select(s => s.Name), d => d.Name)]);
        IReadOnlyList<PriorityLevel> dispatched = dispatcher.Configure(Limits(levels, seats));
        foreach (PriorityLevel level in dispatched)
            metrics.Show(level);
        var byName = levels.Zip(dispatched).ToDictionary(l => l.First.Name, StringComparer.Ordinal);
        var result = new List<CompiledSchema>(schemas.Count);
        foreach (FlowSchema schema in schemas.OrderBy(s => s.Name == DefaultLevels.CatchAll)
            .ThenBy(s => s.Spec?.MatchingPrecedence).ThenBy(s => s.Name, StringComparer.Ordinal))
        {
            if (!byName.TryGetValue(schema.Spec?.PriorityLevelConfiguration?.Name ?? "", out var level))
                continue;
            bool exempt = level.First.Spec?.Type == "Exempt";
            FlowSeries series = metrics.For(level.First.Name, schema.Name);
            result.Add(new CompiledSchema(schema, exempt ? null : level.Second, level.First.Uid, series));
        }
        status.Report(schemas, byName.ContainsKey);
        return result;
    }

    private sealed record Compiled((long, long) Stamp, IReadOnlyList<CompiledSchema> Schemas);
}
