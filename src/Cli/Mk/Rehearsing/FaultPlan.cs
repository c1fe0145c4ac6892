using System.Globalization;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Selectors;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Cluster.Simulated;
using static System.FormattableString;

namespace MiniKube.Cli.Mk.Rehearsing;

/// <summary>How the nodes are upgraded.</summary>
/// <param name="Surge">Whether each node is replaced by a new one.</param>
/// <param name="MaxUnavailable">How many nodes are drained at once: a number or a percentage.</param>
internal sealed record UpgradeStyle(bool Surge = false, string? MaxUnavailable = null)
{
    public bool IsChosen => Surge || MaxUnavailable is not null;

    /// <summary>A percentage is rounded down, as clouds do, but to at least one node.</summary>
    /// <exception cref="CommandException">The value is neither a positive number nor a percentage.</exception>
    public int NodesAtOnce(int nodes)
    {
        if (MaxUnavailable is not { } text) return 1;
        var isPercentage = text.EndsWith('%');
        var isNumber = int.TryParse(isPercentage ? text[..^1] : text, NumberStyles.None, CultureInfo.InvariantCulture, out var number);
        if (!isNumber || number == 0 || (isPercentage && number > 100))
            throw new CommandException($"--max-unavailable: \"{text}\" must be a number of nodes, such as 2, or a percentage, such as 25%");
        return isPercentage ? Math.Max(1, nodes * number / 100) : number;
    }
}

/// <summary>Chooses the faults of a rehearsal. Pure.</summary>
internal static class FaultPlan
{
    /// <summary>Of more nodes, a sample of this size is lost and drained.</summary>
    public const int MaxNodes = 200;

    /// <param name="losses">Each is a node or a label selector. If no fault is asked for, all are tried.</param>
    /// <param name="notes">Is told about a sample.</param>
    /// <exception cref="CommandException">A loss names no node.</exception>
    public static List<RehearsalFault> For(ClusterCopy copy, IReadOnlyList<string> losses, bool drains, List<string> notes,
        UpgradeStyle? style = null)
    {
        style ??= new();
        var ready = copy.Nodes.Where(node => node.IsReady).OrderBy(node => node.Name, StringComparer.Ordinal).ToList();
        if (ready.Count == 0) throw new CommandException($"{copy.Source} has no node that is Ready");
        var isAll = losses.Count == 0 && !drains;
        var zones = ready.Where(node => ZoneOf(node).Length > 0).GroupBy(ZoneOf, StringComparer.Ordinal)
            .OrderBy(z => z.Key, StringComparer.Ordinal);
        var sample = isAll || drains || style.IsChosen ? Sample(ready, copy, notes) : [];
        var notReady = copy.Nodes.Where(node => !node.IsReady).Select(node => node.Name).Order(StringComparer.Ordinal).ToList();
        if (notReady.Count > 0) notes.Add($"NotReady already, and neither lost nor drained: {RehearsalText.Listed(notReady)}.");
        if (isAll && zones.Count() < 2) notes.Add($"No zone is lost, because the label {WellKnownLabels.Zone} shows fewer than two.");
        return
        [
            .. losses.Distinct(StringComparer.Ordinal).Select(loss => Named(loss, copy)),
            .. isAll ? sample.Select(node => Loss(node.Name, [node])) : [],
            .. isAll && zones.Count() > 1 ? zones.Select(zone => Loss($"zone {zone.Key}", zone) with { LostZones = [zone.Key] }) : [],
            .. Drains(sample, style),
        ];
    }

    /// <summary>In the order of their names. The nodes of the control plane are always drained in place, and one at a time.</summary>
    private static IEnumerable<RehearsalFault> Drains(List<Node> nodes, UpgradeStyle style)
    {
        var isControlPlane = nodes.ToLookup(node => ControlPlaneRoles.HasApiServer(node) || ControlPlaneRoles.HasEtcd(node));
        var batches = isControlPlane[false].Chunk(style.NodesAtOnce(isControlPlane[false].Count()));
        var drains = isControlPlane[true].Select(node => Drain([node], replaces: false))
            .Concat(batches.Select(batch => Drain(batch, style.Surge)));
        return drains.OrderBy(drain => drain.Nodes[0], StringComparer.Ordinal);
    }

    private static RehearsalFault Drain(Node[] nodes, bool replaces)
    {
        string[] names = [.. nodes.Select(node => node.Name)];
        return new($"draining {string.Join('+', names)}", names, IsDrain: true) { ReplacesNodes = replaces };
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

        if (!nodes.Exists(node => node.IsReady)) throw new CommandException($"--lose: {loss} is NotReady already");

        // The last node of a zone can be replaced there, unless it is the zone itself that fails.
        var namesZones = loss.Contains("/zone", StringComparison.Ordinal) || loss.Contains("/region", StringComparison.Ordinal);
        var emptied = nodes.Select(ZoneOf).Except(copy.Nodes.Except(nodes).Select(ZoneOf), StringComparer.Ordinal);
        return Loss(loss, nodes) with { LostZones = namesZones ? [.. emptied] : null };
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
