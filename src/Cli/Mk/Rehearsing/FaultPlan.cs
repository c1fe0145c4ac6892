using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Selectors;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Cluster.Simulated;
using static System.FormattableString;

namespace MiniKube.Cli.Mk.Rehearsing;

/// <summary>Chooses the faults of a rehearsal. Pure.</summary>
internal static class FaultPlan
{
    /// <summary>Of more nodes, a sample of this size is lost and drained.</summary>
    public const int MaxNodes = 200;

    /// <param name="losses">Each is a node or a label selector. If no fault is asked for, all are tried.</param>
    /// <param name="notes">Is told about a sample.</param>
    /// <exception cref="CommandException">A loss names no node.</exception>
    public static List<RehearsalFault> For(ClusterCopy copy, IReadOnlyList<string> losses, bool drains, List<string> notes)
    {
        var ready = copy.Nodes.Where(node => node.IsReady).OrderBy(node => node.Name, StringComparer.Ordinal).ToList();
        if (ready.Count == 0) throw new CommandException($"{copy.Source} has no node that is Ready");
        var isAll = losses.Count == 0 && !drains;
        var zones = ready.Where(node => ZoneOf(node).Length > 0).GroupBy(ZoneOf, StringComparer.Ordinal)
            .OrderBy(z => z.Key, StringComparer.Ordinal);
        var sample = isAll || drains ? Sample(ready, copy, notes) : [];
        if (isAll && zones.Count() < 2) notes.Add($"No zone is lost, because the label {WellKnownLabels.Zone} shows fewer than two.");
        return
        [
            .. losses.Distinct(StringComparer.Ordinal).Select(loss => Named(loss, copy)),
            .. isAll ? sample.Select(node => Loss(node.Name, [node])) : [],
            .. isAll && zones.Count() > 1 ? zones.Select(zone => Loss($"zone {zone.Key}", zone)) : [],
            .. sample.Select(node => new RehearsalFault($"draining {node.Name}", [node.Name], IsDrain: true)),
        ];
    }

    private static string ZoneOf(Node node) => node.Labels.GetValueOrDefault(WellKnownLabels.Zone, "");

    private static RehearsalFault Loss(string name, IEnumerable<Node> nodes) =>
        new($"losing {name}", [.. nodes.Select(n => n.Name)], false);

    private static RehearsalFault Named(string loss, ClusterCopy copy)
    {
        var nodes = loss.AsSpan().ContainsAny("=(!") ? Selected(loss, copy) : [.. copy.Nodes.Where(node => node.Name == loss)];
        if (nodes.Count == 0)
        {
            throw new CommandException($"--lose: \"{loss}\" is neither a node nor a label of one; the nodes are "
                + string.Join(", ", copy.Nodes.Select(node => node.Name).Order(StringComparer.Ordinal).Take(10))
                + (copy.Nodes.Count > 10 ? ", …" : ""));
        }

        return nodes.Exists(node => node.IsReady) ? Loss(loss, nodes) : throw new CommandException($"--lose: {loss} is NotReady already");
    }

    private static List<Node> Selected(string text, ClusterCopy copy)
    {
        try
        {
            var selector = Selector.Parse(text);
            return [.. copy.Nodes.Where(node => selector.Matches(node.Labels))];
        }
        catch (FormatException e)
        {
            throw new CommandException($"--lose: {e.Message}");
        }
    }

    /// <summary>Takes the fullest nodes of each zone and instance type in turns.</summary>
    private static List<Node> Sample(List<Node> nodes, ClusterCopy copy, List<string> notes)
    {
        if (nodes.Count <= MaxNodes) return nodes;
        notes.Add(Invariant($"Only {MaxNodes} of {nodes.Count} nodes are tried one by one: the fullest of each zone and instance type. ")
            + "Name another with --lose.");
        var pods = copy.Placements.Values.ToLookup(node => node, StringComparer.Ordinal);
        return
        [
            .. nodes.GroupBy(node => (ZoneOf(node), node.Labels.GetValueOrDefault(WellKnownLabels.InstanceType)))
                .SelectMany(group => group.OrderByDescending(node => pods[node.Name].Count()).Index())
                .OrderBy(ranked => ranked.Index).Take(MaxNodes).Select(ranked => ranked.Item)
                .OrderBy(node => node.Name, StringComparer.Ordinal),
        ];
    }
}
