using MiniKube.Machinery.Cluster.Faults;
using MiniKube.Machinery.Cluster.Model;
using MiniKube.Machinery.Cluster.Pki;
using MiniKube.Machinery.Cluster.Planning;
using MiniKube.Machinery.Cluster.Processes;
using MiniKube.Machinery.Cluster.Status;
using MiniKube.Machinery.Portability;

namespace MiniKube.Machinery.Cluster.Lifecycle;

/// <summary>What <c>mk up</c> does: brings the machine to the planned state, step by step. Each step does only what is missing, so a second
/// run repairs the cluster and changes nothing else.</summary>
internal sealed partial class ClusterStarter(LocalCluster cluster, Progress progress, TimeProvider time)
{
    private static readonly TimeSpan StopGrace = TimeSpan.FromSeconds(5);

    private readonly ClusterPaths _paths = cluster.Paths;
    private readonly ClusterSpec _spec = cluster.Spec;
    private readonly ClusterPlan _plan = cluster.Plan;
    private readonly ContainerSetup _containers = new(cluster, progress, time);

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        if (!Environment.IsPrivilegedProcess)
            throw new ClusterException("root privileges are required to create network namespaces and run containerd; use sudo");

        // 1. If the cluster exists, check that the new spec can replace the saved one, and end its faults.
        var saved = ClusterSpec.Load(_paths);
        var isNew = saved is null;
        if (saved is not null)
            RequireChangeable(saved);
        await _containers.WaitAsync(isNew, cancellationToken).ConfigureAwait(false);
        if (saved is not null)
            await HealAsync(saved, cancellationToken).ConfigureAwait(false);

        // 2. Check the machine, install the packages that it lacks, and save the spec.
        await cluster.Nodes.PrepareAsync(progress, cancellationToken).ConfigureAwait(false);
        SaveSpec(isNew);

        // 3. Build the images in the background. Meanwhile, issue the certificates and create the nodes.
        var building = progress.StepAsync("images", () => BuildImagesAsync(cancellationToken),
            _ => "pause, busybox, the example's web server and the add-ons are available");
        await StopServersWithoutKeyAsync(cancellationToken).ConfigureAwait(false);
        await IssueCertificatesAsync().ConfigureAwait(false);
        await cluster.Nodes.CreateAsync(progress, cancellationToken).ConfigureAwait(false);

        // 4. Write the configuration, and stop the processes that run with other settings.
        await new ConfigurationFiles(cluster, progress, StopGrace).WriteAsync(cancellationToken).ConfigureAwait(false);
        await ConfigureConsoleAsync(saved, cancellationToken).ConfigureAwait(false);
        if (cluster.User is not null)
            await cluster.User.ShareAsync(_paths, cancellationToken).ConfigureAwait(false);
        if (saved is not null)
            await StopOutdatedAsync(saved, cancellationToken).ConfigureAwait(false);

        // 5. Start the store, the API servers, their load balancer and containerd.
        var images = await building.ConfigureAwait(false);
        var processes = cluster.Processes.Where(p => p.Spec.StaticPod is null && !GrowingStore.HasNotJoined(cluster, p)).ToList();
        var servers = processes.FindAll(p => StartsBeforeApi(p.Spec));
        var runningKubelets = processes.FindAll(p => p.Spec.Kind == ProcessKind.Kubelet && p.IsRunning);
        await StartAsync("processes", servers, cancellationToken).ConfigureAwait(false);

        // 6. Import the images on every node, and wait for the API.
        var readiness = new ClusterReadiness(cluster, servers, progress, time);
        await ImportAndWaitForApiAsync(images, readiness, isNew, cancellationToken).ConfigureAwait(false);

        // 7. Start the clients of the API: controller managers, schedulers, kubelets, proxies and the console.
        var unregistered = await readiness.UnregisteredNodesAsync(cancellationToken).ConfigureAwait(false);
        var clients = await readiness.StartableAsync(processes.Except(servers), cancellationToken).ConfigureAwait(false);
        var forgotten = runningKubelets.FindAll(kubelet => unregistered.Contains(kubelet.Spec.Node));
        await StartComponentsAsync(clients, forgotten, cancellationToken).ConfigureAwait(false);

        // 8. Install the add-ons, and wait for them, the nodes and every member of the store.
        var waiting = new ClusterReadiness(cluster, processes, progress, time).WaitForNodesAsync(cancellationToken);
        await InstallAddonsAsync(images.Addons, waiting, isNew, cancellationToken).ConfigureAwait(false);
        await WaitForStoreAsync(cancellationToken).ConfigureAwait(false);

        // 9. Remove the images of earlier builds. If the add-ons were not waited for, their pods may still need them.
        var nodes = await waiting.ConfigureAwait(false);
        var addonsAreReplaced = nodes.LockedOut is [] && !_spec.IsDisabled(OptionalParts.Proxy);
        if (addonsAreReplaced && !isNew)
            await Task.WhenAll(nodes.Numbers.Select(n => RemoveOldImagesAsync(n, images, cancellationToken))).ConfigureAwait(false);
    }

    private Task<IReadOnlyList<Fault>> HealAsync(ClusterSpec saved, CancellationToken cancellationToken) =>
        progress.StepAsync("faults", () => cluster.With(saved).Faults.HealAsync(null, cancellationToken),
            healed => healed.Count == 0 ? null : $"{healed.Count} healed");

    private void SaveSpec(bool isNew)
    {
        if (isNew) new KeptData(_paths).SetAside(null, progress);
        _paths.CreateFolders();
        FileModes.CreatePrivateFolder(_paths.Traces);
        if (!cluster.Containers.Any()) SharedFolder.Note(_paths);
        _spec.Save(_paths);
    }

    private Task<int> IssueCertificatesAsync() => progress.StepAsync("certificates",
        () => Task.FromResult(new ClusterPki(_paths, time, progress).Ensure(_plan.Certificates)), Created("certificate"));

    /// <summary>In the layout of kubeadm, the API servers are static pods, which start when their nodes have the images.</summary>
    private async Task ImportAndWaitForApiAsync(NodeImageSet images, ClusterReadiness readiness, bool isNew,
        CancellationToken cancellationToken)
    {
        using var importing = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        try
        {
            var imports = _plan.NodeNumbers.ToDictionary(n => n, n => ImportAsync(n, images, importing.Token));
            if (images.ControlPlane is { } image)
            {
                await Task.WhenAll(_plan.NodeNumbers.Where(ClusterNetwork.IsControlPlaneNode).Select(n => imports[n]))
                    .ConfigureAwait(false);
                var pods = cluster.Processes.Count(p => p.Spec.StaticPod is not null && !GrowingStore.HasNotJoined(cluster, p));
                await progress.StepAsync("static pods", () => new StaticControlPlane(cluster).StartAsync(image, cancellationToken),
                    n => $"{n} started, {pods - n} already running").ConfigureAwait(false);
            }

            await readiness.WaitForApiAsync(cancellationToken).ConfigureAwait(false);
            await FinishImportsAsync(images.Addons, imports, readiness, isNew, cancellationToken).ConfigureAwait(false);
        }
        finally
        {
            await importing.CancelAsync().ConfigureAwait(false);
        }
    }

    private Task WaitForStoreAsync(CancellationToken cancellationToken) =>
        new MachineReadiness(cluster, progress, time).WaitForProcessesAsync(
            p => p.Kind == ProcessKind.Store && !GrowingStore.HasNotJoined(cluster, cluster.Process(p.Name)), cancellationToken);

    /// <param name="unregistered">Kubelets whose Node has been deleted. They register only when they start, so they are restarted.</param>
    internal async Task StartComponentsAsync(IEnumerable<ClusterProcess> components, List<ClusterProcess> unregistered,
        CancellationToken cancellationToken)
    {
        foreach (var kubelet in unregistered) await kubelet.StopAsync(StopGrace, cancellationToken).ConfigureAwait(false);
        await StartAsync("components", [.. components.Union(unregistered)], cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Clients of the API start when it responds. Their retries would take the CPUs from the servers they wait for.</summary>
    private static bool StartsBeforeApi(ProcessSpec process) =>
        process.Kind is ProcessKind.Store or ProcessKind.ApiServer or ProcessKind.LoadBalancer or ProcessKind.Resolver
        || process is { Kind: ProcessKind.Containerd, Container: null }
        || (process.Kind == ProcessKind.Kubelet && ClusterNetwork.IsControlPlaneNode(process.Node));

    internal static Func<int, string?> Created(string what) => n => n == 0 ? "nothing to do" : $"{Count(n, what)} created";

    private static string Count(int n, string what) => n == 1 ? $"1 {what}" : $"{n} {what}s";

    /// <summary>Containers start their processes at the same time.</summary>
    private Task<int[]> StartAsync(string step, List<ClusterProcess> processes, CancellationToken cancellationToken) =>
        progress.StepAsync(step,
            () => Task.WhenAll(processes.GroupBy(p => p.Spec.Container).Select(g => StartInOrderAsync(g, cancellationToken))),
            started => $"{started.Sum()} started, {processes.Count - started.Sum()} already running");

    private static async Task<int> StartInOrderAsync(IEnumerable<ClusterProcess> processes, CancellationToken cancellationToken)
    {
        var started = 0;
        foreach (var process in processes)
            if (await process.StartAsync(cancellationToken).ConfigureAwait(false)) started++;
        return started;
    }
}
