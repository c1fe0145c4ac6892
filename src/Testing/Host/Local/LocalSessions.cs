using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Node.Simulator.Behaviors;
using SimulatorRule = MiniKube.Node.Simulator.Behaviors.PodRule;

namespace MiniKube.Testing.Host.Local;

/// <summary>The open sessions of one cluster. Safe for concurrent use.</summary>
internal sealed class LocalSessions(PodRules rules)
{
    private readonly Lock _gate = new();
    private readonly List<Entry> _entries = [];

    /// <summary>Oldest first.</summary>
    public IReadOnlyList<LocalSession> All
    {
        get
        {
            lock (_gate) return [.. _entries.Select(entry => entry.Session)];
        }
    }

    /// <param name="end">Cancelled when the session is removed.</param>
    /// <exception cref="StatusException">400: another program has the place.</exception>
    public void Add(LocalSession session, CancellationTokenSource end)
    {
        var wanted = session.Workload;
        lock (_gate)
        {
            if (All.Select(other => other.Workload)
                .FirstOrDefault(w => w.Arguments == wanted.Arguments || w.Owns(wanted.Template) || wanted.Owns(w.Template)) is { } taken)
            {
                throw ApiErrors.BadRequest(
                    $"another local program already runs in place of {taken} in the namespace \"{taken.Namespace}\"; stop it first");
            }

            _entries.Add(new Entry(session, end));
        }
    }

    /// <exception cref="StatusException">404: the session has ended.</exception>
    public LocalSession Get(string id)
    {
        lock (_gate) return Find(id)?.Session ?? throw ApiErrors.NotFound(new GroupResource("", "local program"), id);
    }

    /// <summary>Does nothing if the session has ended.</summary>
    public void Remove(string id)
    {
        lock (_gate)
        {
            if (Find(id) is not { } entry) return;
            SetReady(id, isReady: true);
            _entries.Remove(entry);
            entry.End.Cancel();
        }
    }

    /// <summary>While a program is not ready, a rule keeps its container in the simulated pods from being ready.</summary>
    public void SetReady(string id, bool isReady)
    {
        lock (_gate)
        {
            var entry = Find(id) ?? throw ApiErrors.NotFound(new GroupResource("", "local program"), id);
            if (isReady && entry.Rule is { } rule) rules.Remove(rule.Id);
            entry.Rule = isReady ? null : entry.Rule ?? rules.Add(NeverReady(entry.Session.Workload, entry.Session.ContainerName));
        }
    }

    private static PodRuleSpec NeverReady(Workload workload, string container) => new(
        new Dictionary<string, string>(StringComparer.Ordinal) { [$"{SimulatorKeys.Prefix}never-ready.{container}"] = "true" },
        workload.Namespace, workload.Selector is null ? workload.Name : null, workload.Selector?.ToString());

    private Entry? Find(string id) => _entries.Find(entry => entry.Session.Id == id);

    private sealed record Entry(LocalSession Session, CancellationTokenSource End)
    {
        public SimulatorRule? Rule { get; set; }
    }
}
