using MiniKube.Cli.Mk.Needs;
using MiniKube.Machinery.Api.Catalogue;
using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Model;
using MiniKube.Machinery.Cluster.Processes;
using MiniKube.Machinery.Hosting.Tracing;
using MiniKube.Machinery.Tracing;

namespace MiniKube.Cli.Mk.Traces;

/// <summary>The recorded steps of a local cluster. They are files in its state folder, so no process has to answer.</summary>
internal sealed class ClusterTraces
{
    private readonly TimeProvider _time;

    /// <exception cref="CommandException">The cluster records nothing.</exception>
    /// <exception cref="ClusterException">There is no cluster, or it belongs to another user.</exception>
    public ClusterTraces(KindTable kinds, ClusterPaths paths, TimeProvider time)
    {
        (Cluster, _time) = (kinds.Open(paths, time), time);
        SharedNeeds.Traces.Check("tracing", Cluster.Kind, paths);
        if (Cluster.Spec.Tracing == false || !Directory.Exists(paths.Traces))
            throw new CommandException("this cluster records no changes; run `mk down`, and then `mk up --tracing`");
    }

    public LocalCluster Cluster { get; }

    public static string SubjectOf(ResourceType type, string ns, string name) =>
        StepRecord.SubjectOf(StepRecord.KindOf(type.Group, type.Kind), type.Namespaced ? ns : null, name);

    public StepGraph Read() => new(Cluster.Processes.SelectMany(
        process => TraceFile.Read(Cluster.Paths.Of(process.Spec.Container ?? process.Name).Trace(process.Name)),
        (process, step) => (process.Name, step)));

    /// <summary>No object says that it waits for a proxy or for the garbage collector, so a change that is done names those that are down.
    /// </summary>
    public ChangeOutcome OutcomeOf(Change change, StepGraph graph)
    {
        var outcome = ChangeOutcome.Of(change, graph, WhyDown, _time.GetUtcNow());
        string[] down = [.. Cluster.Processes.Where(p => p.Spec.Kind == ProcessKind.Proxy).Select(p => p.Name).Prepend("controller-manager")
            .Where(component => !change.After.Any(step => IsOf(step.Process, component))).Select(WhyDown).OfType<string>()];
        return outcome.Stop is null && down.Length > 0 ? outcome with { Reason = string.Join(' ', down) } : outcome;
    }

    private static bool IsOf(string process, string component) => (process + "-").StartsWith(component + "-", StringComparison.Ordinal);

    private string? WhyDown(string component)
    {
        var processes = Cluster.Processes.Where(p => IsOf(p.Name, component)).Select(p => (p.Name, Stat: p.Find())).ToList();
        return processes.Count == 0 || processes.Any(p => p.Stat is { IsPaused: false }) ? null
            : string.Join(", ", processes.Select(p => $"{p.Name} is {(p.Stat is null ? "not running" : "frozen")}")) + ".";
    }
}
