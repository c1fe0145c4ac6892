using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Layout;
using MiniKube.Machinery.Cluster.Lifecycle;
using MiniKube.Machinery.Cluster.Model;
using MiniKube.Machinery.Cluster.Processes;
using MiniKube.Machinery.Cluster.Simulated;
using MiniKube.Machinery.Hosting.Files;
using MiniKube.Machinery.Hosting.Release;

namespace MiniKube.Cli.Mk.Commands.Simulated;

/// <summary><c>mk up</c> for a simulated cluster: chooses its ports, starts it, and adds it to the user's kubeconfig.</summary>
/// <param name="consolePort">The port that the user has asked for; null for the saved one, or any.</param>
internal sealed class SimulatedUp(KindTable kinds, ClusterPaths paths, int? consolePort, TimeSpan timeout, Progress progress,
    TimeProvider time)
{
    private const int MaxPortAttempts = 3;

    /// <param name="change">Applies the command line to the saved spec, or to that of a new cluster.</param>
    public async Task RunAsync(Func<ClusterSpec, ClusterSpec> change, CancellationToken cancellationToken)
    {
        var cluster = await StartAsync(change, prepare: null, cancellationToken);
        if (SimulatedOptions.EmulationOf(cluster.Spec.Simulation!) is { } release)
            progress.Line("!", "Kubernetes", $"emulates {release}, until you give --emulated-version {KubernetesVersion.Release}");

        // Whoever sets KUBECONFIG does not read ~/.kube/config here, and other shells must keep their current context.
        var context = Environment.GetEnvironmentVariable("KUBECONFIG") is { Length: > 0 }
            ? null
            : await SimulatedContext.AddAsync(paths, progress, cancellationToken);
        await Console.Out.WriteAsync(SimulatedHints.Text(cluster, context, progress.Elapsed, Programs.Find("kubectl") is not null),
            CancellationToken.None);
    }

    /// <summary>Starts the cluster, and leaves the user's kubeconfig alone.</summary>
    /// <param name="prepare">Called when the folder exists, and is locked.</param>
    public async Task<LocalCluster> StartAsync(Func<ClusterSpec, ClusterSpec> change, Action? prepare, CancellationToken cancellationToken)
    {
        var fresh = new SimulationSpec().ToCluster() with { ConsolePort = consolePort ?? LoopbackPorts.Free(1)[0] };
        kinds.PlanOf(change(fresh)).Validate(); // before a folder is created
        using var _ = await SimulatedFolder.LockAsync(paths, time, cancellationToken);
        var saved = ClusterSpec.Load(paths);
        var wanted = change(saved ?? fresh);
        var wasRunning = saved is not null && Open(saved).Process(SimulatedLayout.Host).IsRunning;
        prepare?.Invoke();
        try
        {
            return await StartAsync(wanted, cancellationToken);
        }
        catch (ClusterException) when (Differ(wanted, saved ?? fresh) && HasHostEnded())
        {
            await RestoreAsync(saved ?? wanted with { Simulation = fresh.Simulation }, wasRunning, cancellationToken);
            throw;
        }
    }

    private static bool Differ(ClusterSpec one, ClusterSpec other) =>
        (one.Simulation, one.Nodes, one.MultiTenant) != (other.Simulation, other.Nodes, other.MultiTenant);

    private LocalCluster Open(ClusterSpec spec) => new(kinds.Of(spec), spec, paths, time) { Timeout = timeout };

    private bool HasHostEnded() => ClusterSpec.Load(paths) is { } spec && !Open(spec).Process(SimulatedLayout.Host).IsRunning;

    private async Task<LocalCluster> StartAsync(ClusterSpec wanted, CancellationToken cancellationToken)
    {
        for (var attempt = 1; ; attempt++)
        {
            var cluster = Open(wanted = WithFreePorts(wanted));
            try
            {
                await cluster.Kind.Lifecycle.StartAsync(cluster, progress, cancellationToken);
                return cluster;
            }
            catch (ClusterException) when (attempt < MaxPortAttempts && TakenPorts(wanted).Count > 0)
            {
                // Another program took a port first.
            }
        }
    }

    /// <summary>Settings that the host refuses are not kept, and a cluster that was running is started again.</summary>
    private async Task RestoreAsync(ClusterSpec earlier, bool wasRunning, CancellationToken cancellationToken)
    {
        var ports = ClusterSpec.Load(paths)!.Simulation!;
        var settings =
            earlier.Simulation! with { ApiPort = ports.ApiPort, StorePort = ports.StorePort, StorePeerPort = ports.StorePeerPort };
        var restored = earlier with { Simulation = settings };
        progress.Line("!", "settings", wasRunning ? "not changed; starting the cluster again" : "not saved");
        if (wasRunning) await StartAsync(restored, cancellationToken);
        else MachineFolder.Create(Open(restored));
    }

    /// <summary>Keeps each port unless it is 0, or another program has taken it.</summary>
    private ClusterSpec WithFreePorts(ClusterSpec spec)
    {
        var (simulation, taken) = (spec.Simulation!, TakenPorts(spec));
        if (consolePort is { } asked && taken.Contains(asked))
            throw new CommandException($"port {asked} is in use or reserved; choose another --console-port");
        var free = LoopbackPorts.Free(4);
        int Choose(int index, int port, string? name)
        {
            if (port != 0 && !taken.Contains(port)) return port;
            if (port != 0 && name is not null) progress.Line("!", "ports", $"{port} is in use, so {name} moves to {free[index]}");
            return free[index];
        }

        return spec with
        {
            ConsolePort = spec.ConsolePort == 0 ? 0 : Choose(0, spec.ConsolePort, "the console"),
            Simulation = simulation with
            {
                ApiPort = Choose(1, simulation.ApiPort, "the API"),
                StorePort = Choose(2, simulation.StorePort, null),
                StorePeerPort = Choose(3, simulation.StorePeerPort, null),
            },
        };
    }

    /// <summary>Those that are not free, unless the process of this cluster that needs them has them.</summary>
    private List<int> TakenPorts(ClusterSpec spec)
    {
        var saved = ClusterSpec.Load(paths);
        bool Runs(ProcessKind kind) => saved is not null && Open(saved).Processes.Any(p => p.Spec.Kind == kind && p.IsRunning);
        int[] needed =
        [
            .. Runs(ProcessKind.Host) ? [] : new[] { spec.Simulation!.ApiPort, spec.Simulation.StorePort, spec.Simulation.StorePeerPort },
            Runs(ProcessKind.Console) && saved!.ConsolePort == spec.ConsolePort ? 0 : spec.ConsolePort,
        ];
        return [.. needed.Where(port => port != 0 && !LoopbackPorts.IsFree(port))];
    }
}
