using MiniKube.Machinery.Cluster.Observation.Machines;
using MiniKube.Machinery.Cluster.Processes;
using MiniKube.Machinery.Cluster.Status;

namespace MiniKube.Machinery.Cluster.Observation;

/// <summary>Derives from successive states what has happened. Of the time before the first state, only what <c>mk</c> has
/// broken is known.</summary>
internal sealed class Timeline
{
    /// <summary>The problems of nodes and pods are found only after those have been listed, or after several tries.</summary>
    private static readonly TimeSpan WarmUp = TimeSpan.FromSeconds(30);

    /// <summary>While writes are refused, there is one entry for each process in this time.</summary>
    private static readonly TimeSpan RefusalInterval = TimeSpan.FromSeconds(10);

    private readonly Dictionary<string, ProcessStatus> _last = [];
    private readonly HashSet<string> _terms = [];
    private readonly Dictionary<ProcessKind, int?> _leaders = [];
    private readonly Dictionary<string, (DateTimeOffset Time, double Count)> _refusals = [];
    private Dictionary<string, Problem> _problems = [];
    private DateTimeOffset? _began;

    /// <summary>Whether many simulated nodes share their problem and their entries.</summary>
    public bool Summarizes { get; init; }

    public (IReadOnlyList<Problem> Problems, IReadOnlyList<Change> Changes) Next(
        DateTimeOffset time, IReadOnlyList<ProcessStatus> processes, IEnumerable<Problem>? ofNodes = null)
    {
        var isSummary = Summarizes && NodeSummary.IsNeeded(processes);
        var together = processes.ToLookup(p => isSummary && NodeSummary.IsNode(p));
        List<Change> changes = [.. ChangesOf(together[false]), .. NodeSummary.Combine(ChangesOf(together[true]))];
        var isFirst = _began is null;
        var isStillFinding = isFirst || (time - _began < WarmUp && !changes.Exists(c => c.Kind is ChangeKind.Fault or ChangeKind.End));
        var problems = (isSummary ? Problems.Summarize(processes) : Problems.Find(processes))
            .Select(p => Dated(isFirst || IsCauseNew(p, processes) ? p : p with { Since = default }, mayBeOlder: isFirst))
            .Concat((ofNodes ?? []).Select(p => Dated(p, mayBeOlder: isStillFinding)))
            .OrderByDescending(p => p.IsOutage).ToList();
        changes.AddRange(Outages(time, problems));
        _problems = problems.ToDictionary(p => p.Id);
        foreach (var process in processes) _last[process.Process.Name] = process;
        if (isFirst) changes = [.. changes.Where(c => c.Kind == ChangeKind.Fault).OrderBy(c => c.Time)];
        _began ??= time;
        return (problems, changes);

        IEnumerable<Change> ChangesOf(IEnumerable<ProcessStatus> some) => some.SelectMany(p => OfProcess(time, p));

        Problem Dated(Problem problem, bool mayBeOlder)
        {
            if (Known(problem) is { } known) return problem with { Since = known.Since, MayBeOlder = known.MayBeOlder };

            // The clock of another machine may be ahead.
            var isKnown = problem.Since != default && problem.Since <= time;
            return isKnown ? problem : problem with { Since = time, MayBeOlder = mayBeOlder };
        }
    }

    /// <summary>Whether no earlier state has shown the cause. Simulated nodes are listed only after the first state, however long they
    /// have been dead. A cause that was seen without the problem does not say when the problem began.</summary>
    private bool IsCauseNew(Problem problem, IReadOnlyList<ProcessStatus> processes) =>
        processes.Any(p => p.StateSince == problem.Since && _last.GetValueOrDefault(p.Process.Name)?.StateSince != problem.Since);

    /// <summary>The same problem as it was last seen. One that gets worse is another one.</summary>
    private Problem? Known(Problem problem) =>
        _problems.GetValueOrDefault(problem.Id) is { } known && known.IsOutage == problem.IsOutage ? known : null;

    private IEnumerable<Change> OfProcess(DateTimeOffset time, ProcessStatus now)
    {
        var name = now.Process.Name;
        var before = _last.GetValueOrDefault(name) ?? now with { State = now.StateSince is null ? now.State : "running", Faults = [] };
        var faults = now.Faults.Except(before.Faults).ToList();
        foreach (var fault in faults.Where(f => !f.IsMachine || now.Process.Kind == ProcessKind.Kubelet))
            yield return new Change(fault.Since ?? time, ChangeKind.Fault, name,
                $"{(fault.IsMachine ? now.Machine : name)}: {fault.Symptom(name)}");
        if (Movement(before, now) is { } moved) yield return new Change(now.StateSince ?? time, moved.Kind, name, moved.Text);
        else if (faults.Count == 0 && now.State == "running" && before.Pid == now.Pid && before.IsHealthy != now.IsHealthy)
            yield return new Change(time, ChangeKind.Health, name, now.IsHealthy ? $"{name} is healthy again" : $"{name}: {now.Reason}");

        if (HasLeader(before) && HasNoLeader(now))
            yield return new Change(time, ChangeKind.Election, name, $"{name} sees {now.Role}");
        if (now.IsLeader && IsNew(now))
        {
            yield return now.Process.Kind == ProcessKind.Store
                ? new Change(time, ChangeKind.Election, name, $"{name} was elected {now.Role}")
                : new Change(time, ChangeKind.Lease, name, $"{name} holds the Lease and leads");
        }

        if (Refused(time, now) is > 0 and var refused)
            yield return new Change(time, ChangeKind.Refusal, name, $"{name} refused {refused} write{(refused == 1 ? "" : "s")}");
    }

    private static bool HasNoLeader(ProcessStatus member) => member.Role.StartsWith("no leader", StringComparison.Ordinal);

    private static bool HasLeader(ProcessStatus member) => member.Role.Length > 0 && !HasNoLeader(member);

    /// <summary>Each term of the store has one leader. One that is cut off may take a while to notice that its term is over.</summary>
    private bool IsNew(ProcessStatus leader)
    {
        if (leader.Process.Kind == ProcessKind.Store) return _terms.Add(leader.Role);
        if (_leaders.TryGetValue(leader.Process.Kind, out var last) && last == leader.Pid) return false;
        _leaders[leader.Process.Kind] = leader.Pid;
        return true;
    }

    private static (ChangeKind Kind, string Text)? Movement(ProcessStatus before, ProcessStatus now) => (before.State, now.State) switch
    {
        ("running", "running") when before.Pid != now.Pid => (ChangeKind.Start,
            $"{now.Process.Name} was restarted{(now.LastFailure.Length > 0 ? $" after: {now.LastFailure}" : "")}"),
        var (was, state) when was == state => null,
        // The problem of the machine is one entry for all its processes.
        (MachineProcesses.Unreachable or MachineProcesses.Unknown, _) => null,
        (_, MachineProcesses.Unreachable or MachineProcesses.Unknown) => null,
        ("paused", "running") => (ChangeKind.Start, $"{now.Process.Name} was resumed"),
        (_, "running") => (ChangeKind.Start, $"{now.Process.Name} was started"),
        (_, "paused") => (ChangeKind.Fault, $"{now.Process.Name} was paused"),
        (_, "failed") => (ChangeKind.End, $"{now.Process.Name} has ended: {now.Reason}"),
        ("failed", _) => null,
        _ => (ChangeKind.Fault, $"{now.Process.Name} was killed or stopped"),
    };

    /// <summary>How many writes were refused since the last entry; 0 if there is nothing to report yet.</summary>
    private long Refused(DateTimeOffset time, ProcessStatus now)
    {
        if (!now.Numbers.TryGetValue("refusedWrites", out var count)) return 0;
        var name = now.Process.Name;
        // The count begins anew with each process.
        if (!_refusals.TryGetValue(name, out var last) || count < last.Count)
        {
            _refusals[name] = (DateTimeOffset.MinValue, count);
            return 0;
        }

        if (count == last.Count || time - last.Time < RefusalInterval) return 0;
        _refusals[name] = (time, count);
        return (long)(count - last.Count);
    }

    private IEnumerable<Change> Outages(DateTimeOffset time, List<Problem> problems)
    {
        foreach (var problem in problems.Where(p => p.IsOutage && Known(p) is null))
            yield return new Change(problem.Since, ChangeKind.Outage, "", problem.Title);
        var lasting = problems.Where(p => p.IsOutage).Select(p => p.Id).ToHashSet(StringComparer.Ordinal);
        foreach (var over in _problems.Values.Where(p => p.IsOutage && !lasting.Contains(p.Id)))
        {
            var duration = $"{(over.MayBeOlder ? "at least " : "")}{(time - over.Since).TotalSeconds:0} s";
            yield return new Change(time, ChangeKind.Recovery, "", $"Over after {duration}: {over.Title}");
        }
    }
}
