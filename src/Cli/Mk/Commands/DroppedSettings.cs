using System.CommandLine;
using System.CommandLine.Parsing;
using MiniKube.Cli.Mk.Parsing;
using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Layout;
using MiniKube.Machinery.Cluster.Network;

namespace MiniKube.Cli.Mk.Commands;

/// <summary>Tells the user which saved settings a command removes or replaces, and which of its removals match nothing.</summary>
internal sealed class DroppedSettings(ParseResult result, Progress progress)
{
    public void Report(ClusterSpec before, ClusterSpec after)
    {
        ReportFlags(before, after);
        ReportLists(before, after);
    }

    /// <summary>The flags of the components, which each machine has for itself.</summary>
    public void ReportFlags(ClusterSpec before, ClusterSpec after)
    {
        var earlier = ListsOf(before).Flags;
        var later = ListsOf(after).Flags;
        foreach (var component in Component.All.Where(c => earlier.ContainsKey(c.Kind)))
        {
            var dropped = Missing(FlagMerge.Settings(earlier[component.Kind]), FlagMerge.Settings(later[component.Kind]));
            Print(component.Option, dropped, FlagMerge.Removes);
        }
    }

    /// <summary>The other lists, which all machines of a cluster share.</summary>
    public void ReportLists(ClusterSpec before, ClusterSpec after)
    {
        Print("--disable", Missing(before.Disabled, after.Disabled), ListChange.IsRemoval);
        Print("--registry-mirror", Missing(before.RegistryMirrors, after.RegistryMirrors), ListChange.IsRemoval);

        var earlier = ListsOf(before);
        var later = ListsOf(after);
        Print("--controllers", Missing(earlier.Controllers, later.Controllers), ListChange.IsRemoval);
        Print("--gpus", Missing(earlier.Gpus, later.Gpus), _ => false);

        List<string> addresses = [.. AddressPools.Except(earlier.Pool, later.Pool)];
        if (earlier.HasLoadBalancersOnNodes && !later.HasLoadBalancersOnNodes)
            addresses.Add("nodes");

        Print(AddressPools.Flag, addresses, ListChange.IsRemoval);
    }

    private SavedLists ListsOf(ClusterSpec spec) => result.Kinds.Of(spec).Commands().ListsOf(spec);

    private static List<string> Missing(IEnumerable<string>? before, IEnumerable<string>? after) =>
        [.. (before ?? []).Except(after ?? [], StringComparer.Ordinal)];

    private void Print(string option, List<string> dropped, Func<string, bool> isRemoval)
    {
        foreach (var setting in dropped)
            progress.Line("!", "settings", $"dropping {option} {setting}");

        if (dropped.Count > 0)
            return;

        var values = result.CommandResult.Children.OfType<OptionResult>()
            .Where(given => string.Equals(given.Option.Name, option, StringComparison.Ordinal))
            .SelectMany(given => given.Tokens, (_, token) => token.Value);
        foreach (var removal in values.Where(isRemoval))
            progress.Line("!", "settings", $"{option} {removal} removes nothing");
    }
}
