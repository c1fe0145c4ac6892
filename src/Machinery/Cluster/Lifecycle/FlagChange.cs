using MiniKube.Machinery.Cluster.Layout;
using MiniKube.Machinery.Cluster.Model;
using MiniKube.Machinery.Cluster.Processes;

namespace MiniKube.Machinery.Cluster.Lifecycle;

/// <summary>Gives components other flags, and takes them back if the cluster does not start with them.</summary>
/// <param name="saved">Null for a new cluster.</param>
public sealed class FlagChange(LocalCluster wanted, ClusterSpec? saved, Progress progress)
{
    private readonly ClusterSpec _previous = saved is null ? wanted.Spec with { ComponentFlags = null }
        : wanted.Spec with { ComponentFlags = saved.ComponentFlags, NodeCpu = saved.NodeCpu, NodeMemory = saved.NodeMemory };

    public bool IsEmpty => !Changed.Any();

    private IEnumerable<Component> Changed => Component.All.Where(c => c.Differs(_previous, wanted.Spec));

    /// <summary>Has each program parse its new flags, and names the flags of mk that they replace. Changes nothing.</summary>
    /// <exception cref="ClusterException">A flag is unknown, a value has the wrong form, or the component does not run here.</exception>
    public async Task CheckAsync(CancellationToken cancellationToken)
    {
        foreach (var component in Changed.Where(c => c.FlagsIn(wanted.Spec).Count > 0))
        {
            var process = wanted.Processes.FirstOrDefault(p => p.Spec.Kind == component.Kind)
                ?? throw new ClusterException($"{component.Option} does not apply, because that component does not run on this machine");
            var parsed = await Tool.RunAsync(process.Spec.FileName, ["--check-flags", .. component.FlagsIn(wanted.Spec)],
                cancellationToken: cancellationToken).ConfigureAwait(false);
            if (parsed.ExitCode != 0)
                throw new ClusterException($"{component.Option}: {parsed.Error.Split('\n')[0].Split("Error: ", 2)[^1]}\n"
                    + $"See '{process.Spec.FileName} --help' for the flags.");
            foreach (var flag in Replaced(component))
                progress.Line("!", "settings", $"{component.Option} replaces mk's own {flag}");
        }
    }

    /// <summary>The flags that mk has passed to the component so far, and that the user's new flags take the place of.</summary>
    internal IEnumerable<string> Replaced(Component component)
    {
        var own = ArgumentsIn(wanted.Spec with { ComponentFlags = null });
        return own.Intersect(ArgumentsIn(_previous)).Except(ArgumentsIn(wanted.Spec));

        IEnumerable<string> ArgumentsIn(ClusterSpec spec) =>
            wanted.Kind.PlanOf(spec).Processes(wanted.Paths).Where(p => p.Kind == component.Kind).SelectMany(p => p.Arguments);
    }

    /// <summary>Starts the wanted cluster. If that fails, one that existed is started as it was, and the error is thrown.</summary>
    /// <param name="start">Saves the spec, restarts the processes whose flags have changed, and starts the others.</param>
    public async Task RunAsync(Func<LocalCluster, Task> start, CancellationToken cancellationToken)
    {
        try
        {
            await start(wanted).ConfigureAwait(false);
            await new MachineReadiness(wanted, progress, wanted.Time).WaitForProcessesAsync(
                p => Changed.Any(c => c.Kind == p.Kind) && !GrowingStore.HasNotJoined(wanted, wanted.Process(p.Name)), cancellationToken)
                .ConfigureAwait(false);
        }
        catch (ClusterException e)
            when (!IsEmpty && ClusterSpec.Load(wanted.Paths) is { } now && Changed.Any(c => c.Differs(now, _previous)))
        {
            var settings = $"the new settings of {string.Join(" and ", Changed.Select(c => c.Name))}";
            progress.Line("!", "settings", $"taking back {settings}");
            var outcome = await UndoAsync(start, cancellationToken).ConfigureAwait(false);
            throw new ClusterException($"{e.Message}\nThe start has failed, so {settings} are not saved. {outcome}");
        }
    }

    /// <summary>Stops the processes whose flags change.</summary>
    public Task StopAsync(CancellationToken cancellationToken) => Task.WhenAll(
        wanted.Processes.Where(p => Component.Differs(p.Spec.Kind, _previous, wanted.Spec))
            .Select(p => p.StopAsync(cancellationToken)));

    private async Task<string> UndoAsync(Func<LocalCluster, Task> start, CancellationToken cancellationToken)
    {
        await StopAsync(cancellationToken).ConfigureAwait(false);
        _previous.Save(wanted.Paths);
        if (saved is null) return "Repeat the command with the ones that you want.";
        try
        {
            await start(wanted.With(_previous)).ConfigureAwait(false);
            return "The cluster runs with the previous ones.";
        }
        catch (ClusterException e)
        {
            return $"It also fails with the previous ones: {e.Message}";
        }
    }
}
