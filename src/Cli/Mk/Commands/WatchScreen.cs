using System.Globalization;
using System.Text;
using MiniKube.Cli.Mk.Printing;
using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Status;

namespace MiniKube.Cli.Mk.Commands;

/// <summary>What <c>mk watch</c> shows in a terminal: problems, processes, nodes, and the latest entries of the timeline.</summary>
/// <param name="objects">Null on a worker.</param>
/// <param name="shell">What a user types before <c>mk</c>.</param>
internal sealed class WatchScreen(WatchedObjects? objects, string shell)
{
    private const int Entries = 10;
    private readonly Queue<Change> _latest = [];

    public string Next(ClusterView view)
    {
        foreach (var change in view.Changes.Concat(objects?.Evictions() ?? [])) _latest.Enqueue(change);
        while (_latest.Count > Entries) _latest.Dequeue();
        var text = new StringBuilder();
        if (view.Problems.Count == 0) text.Append("The cluster's components are working.\n");
        foreach (var problem in view.Problems)
        {
            var duration = (problem.MayBeOlder ? "at least " : "") + Age.Short(view.Time - problem.Since);
            text.Append(CultureInfo.InvariantCulture, $"{TerminalText.Line(problem.Title)}, for {duration}.\n");
            text.Append(CultureInfo.InvariantCulture, $"  does not work:  {TerminalText.Line(problem.Fails)}\n");
            if (problem.Works.Length > 0) text.Append(CultureInfo.InvariantCulture, $"  still works:    {problem.Works}\n");
            if (problem.Repair.Length > 0)
                text.Append("  to repair it:   ")
                    .AppendJoin(" && ", problem.Repair.Split(" && ").Select(c => shell + Installation.Hint(c))).Append('\n');
            if (problem.RepairElsewhere.Length > 0)
                text.Append("  to repair it:   ").Append(TerminalText.Line(Installation.Hint(problem.RepairElsewhere))).Append('\n');
        }

        text.Append('\n').Append(view.Machines.Count > 0 ? MachineTable.Full(view.Machines) : StatusTable.Full(view.Processes));
        text.Append('\n').Append(objects?.Text()).Append('\n');
        foreach (var change in _latest)
            text.Append(CultureInfo.InvariantCulture, $"{change.Time.ToLocalTime():HH:mm:ss}  {TerminalText.Line(change.Text)}\n");
        return TerminalText.Screen(text.ToString(), view.Time);
    }
}
