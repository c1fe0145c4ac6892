using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Observation.Machines;

namespace MiniKube.Cli.Mk.Commands;

/// <summary>In a cluster of several machines, commands for processes act on the machine where they are typed.</summary>
internal static class OwnMachine
{
    /// <summary>Does nothing for a cluster of <c>mk up</c>.</summary>
    /// <param name="verb">What was typed before the names, such as <c>kill</c>.</param>
    /// <exception cref="CommandException">A name is that of another machine, or of one of its processes.</exception>
    public static void Require(LocalCluster cluster, string verb, params IEnumerable<string> names)
    {
        if (cluster.Spec.Machine is not { } own) return;
        foreach (var name in names.Where(name => !cluster.Processes.Any(p => p.Name == $"{name}-{own.Name}")))
        {
            if (new KnownMachines(cluster).OwnerOf(name) is not { } other) continue;
            // Every console has the same name on its own machine.
            var there = name == $"console-{other.Name}" ? "console" : name;
            throw new CommandException($"{name} is {(name == other.Name ? "" : "on ")}another machine; "
                + $"type this on {other.Name} ({other.Address}): mk {verb} {there}");
        }
    }
}
