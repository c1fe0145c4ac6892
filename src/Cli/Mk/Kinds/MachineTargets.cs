using MiniKube.Cli.Mk.Commands;
using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Images;
using MiniKube.Machinery.Cluster.Model;
using MiniKube.Machinery.Cluster.Observation.Machines;
using MiniKube.Machinery.Cluster.Processes;

namespace MiniKube.Cli.Mk.Kinds;

/// <summary>Commands act on the machine where they are typed.</summary>
internal sealed class MachineTargets : LocalTargets
{
    public override bool HasNodesElsewhere(LocalCluster cluster) => new KnownMachines(cluster).Read().Count > 1;

    public override void RequireOwn(LocalCluster cluster, string verb, params IEnumerable<string> names)
    {
        var own = cluster.Spec.RequireMachine();
        foreach (var name in names.Where(name => !cluster.Processes.Any(p => p.Name == $"{name}-{own.Name}")))
        {
            if (new KnownMachines(cluster).OwnerOf(name) is not { } other) continue;
            // Every console has the same name on its own machine.
            var there = name == $"console-{other.Name}" ? "console" : name;
            throw new CommandException($"{name} is {(name == other.Name ? "" : "on ")}another machine; "
                + $"type this on {other.Name} ({other.Address}): mk {verb} {there}");
        }
    }

    public override void RequireSeparable(LocalCluster cluster, string name, string other)
    {
        var own = cluster.Spec.RequireMachine();
        if (new KnownMachines(cluster).OwnerOf(other) is { } far && (name != own.Name || other != far.Name))
            throw new CommandException($"only a whole machine can be cut off from another one: mk cut {own.Name} --from {far.Name}");
    }

    /// <summary>A machine stands for those of its processes that the command can do something with. They are stopped in reverse order, so
    /// that none loses what it depends on.</summary>
    public override IEnumerable<ClusterProcess> ProcessesOf(LocalCluster cluster, string verb, string name) =>
        name != cluster.Spec.RequireMachine().Name || verb == "start"
            ? cluster.ProcessesOf(name)
            : cluster.ProcessesOf(name).Reverse().Where(p => p.IsRunning || (verb == "stop" && p.ReadRecord()?.Failure is not null));

    public override string? FindLogByShortName(LocalCluster cluster, string name)
    {
        if (new KnownMachines(cluster).OwnerOf(name)?.Name != name) RequireOwn(cluster, "logs", name);
        return cluster.Processes.FirstOrDefault(p => p.Name == $"{name}-{cluster.Spec.RequireMachine().Name}")?.Spec.LogFile;
    }

    public override NodeShell ShellOf(ClusterSpec spec, int node) =>
        new([], spec.RequireMachine().HasSystemd ? ["crictl"] : NodeShell.AllTools, !spec.IsWorker);

    public override string? DefaultRuntimeEndpoint(ClusterPaths paths) =>
        Environment.IsPrivilegedProcess ? "unix://" + ClusterSpec.Load(paths)!.RuntimeSocket(1, paths)
        : throw new CommandException("root privileges are required to reach containerd; run this command with sudo");
}
