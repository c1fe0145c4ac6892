using System.CommandLine;
using System.CommandLine.Parsing;
using MiniKube.Cli.Mk.Parsing;
using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Layout;
using MiniKube.Machinery.Cluster.Network;
using MiniKube.Machinery.Cluster.Processes;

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
        foreach (var component in Component.All)
        {
            var earlier = FlagMerge.Settings(FlagsOf(component, before));
            var later = FlagMerge.Settings(FlagsOf(component, after));
            Print(component.Option, Missing(earlier, later), FlagMerge.Removes);
        }
    }

    /// <summary>The other lists, which all machines of a cluster share.</summary>
    public void ReportLists(ClusterSpec before, ClusterSpec after)
    {
        Print("--disable", Missing(before.Disabled, after.Disabled), ListChange.IsRemoval);
        Print("--registry-mirror", Missing(before.RegistryMirrors, after.RegistryMirrors), ListChange.IsRemoval);
        Print("--controllers", Missing(before.Simulation?.Controllers, after.Simulation?.Controllers), ListChange.IsRemoval);
        Print("--gpus", Missing(GpusOf(before), GpusOf(after)), _ => false);

        List<string> addresses = [.. AddressPools.Except(PoolOf(before), PoolOf(after))];
        if (before.Machine?.LoadBalancersOnNodes == true && after.Machine?.LoadBalancersOnNodes == false)
            addresses.Add("nodes");

        Print(AddressPools.Flag, addresses, ListChange.IsRemoval);
    }

    private static IReadOnlyList<string> FlagsOf(Component component, ClusterSpec spec) => (spec.Simulation, component.Kind) switch
    {
        (null, _) => component.FlagsIn(spec),
        (var simulation, ProcessKind.ApiServer) => simulation.ApiServerFlags,
        (var simulation, ProcessKind.Scheduler) => simulation.SchedulerFlags,
        (var simulation, ProcessKind.ControllerManager) => simulation.ControllerManagerFlags,
        _ => [],
    };

    private static IReadOnlyList<string> PoolOf(ClusterSpec spec)
    {
        var simulated = spec.Simulation?.LoadBalancerPool;
        return simulated is null ? spec.Machine?.LoadBalancerPool ?? [] : AddressPools.OfSimulation(simulated);
    }

    private static List<string> GpusOf(ClusterSpec spec) => ListChange.Split([spec.Simulation?.Gpus ?? ""]);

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
