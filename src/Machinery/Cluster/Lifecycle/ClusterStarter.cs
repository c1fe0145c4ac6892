using MiniKube.Machinery.Client.Rest;
using MiniKube.Machinery.Cluster.Addons;
using MiniKube.Machinery.Cluster.Images;
using MiniKube.Machinery.Cluster.Layout;
using MiniKube.Machinery.Cluster.Pki;
using MiniKube.Machinery.Cluster.Processes;
using MiniKube.Machinery.Hosting.Tls;
using MiniKube.Machinery.Portability;

namespace MiniKube.Machinery.Cluster.Lifecycle;

/// <summary>Brings the machine to the planned state, step by step. Each step does only what is missing, so a second run repairs the cluster
/// and changes nothing else.</summary>
internal sealed class ClusterStarter(LocalCluster cluster, Progress progress, TimeProvider time)
{
    private static readonly TimeSpan StopGrace = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan RemovalTimeout = TimeSpan.FromMinutes(1);

    private readonly ClusterPaths _paths = cluster.Paths;
    private readonly ClusterSpec _spec = cluster.Spec;
    private readonly ContainerSetup _containers = new(cluster, progress, time);

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        if (!Environment.IsPrivilegedProcess)
            throw new ClusterException("root privileges are required to create network namespaces and run containerd; use sudo");
        var saved = ClusterSpec.Load(_paths);
        if (saved is not null) RequireChangeable(saved);
        await _containers.WaitAsync(saved is null, cancellationToken).ConfigureAwait(false);
        if (saved is not null)
            await progress.StepAsync("faults", () => new LocalCluster(saved, _paths, time).Faults.HealAsync(null, cancellationToken),
                healed => healed.Count == 0 ? null : $"{healed.Count} healed").ConfigureAwait(false);
        await cluster.Nodes.PrepareAsync(progress, cancellationToken).ConfigureAwait(false);
        if (saved is null) new KeptData(_paths).SetAside(null, progress);
        _paths.CreateFolders();
        FileModes.CreatePrivateFolder(_paths.Traces);
        if (!cluster.Containers.Any()) SharedFolder.Note(_paths);
        _spec.Save(_paths);
        var images = progress.StepAsync("images", () => BuildImagesAsync(cancellationToken),
            _ => "pause, busybox, the example's web server and the add-ons are available");
        await StopServersWithoutKeyAsync(cancellationToken).ConfigureAwait(false);
        await progress.StepAsync("certificates", () => Task.FromResult(new ClusterPki(_paths, time, progress).Ensure(PkiPlan.Local(_spec))),
            Created("certificate")).ConfigureAwait(false);
        await cluster.Nodes.CreateAsync(progress, cancellationToken).ConfigureAwait(false);
        await new ConfigurationFiles(cluster, progress, StopGrace).WriteAsync(cancellationToken).ConfigureAwait(false);
        await ConfigureConsoleAsync(saved, cancellationToken).ConfigureAwait(false);
        if (cluster.User is { } user) await user.ShareAsync(_paths, cancellationToken).ConfigureAwait(false);
        if (saved is not null) await StopOutdatedAsync(saved, cancellationToken).ConfigureAwait(false);
        await StartAsync(await images.ConfigureAwait(false), saved is null, cancellationToken).ConfigureAwait(false);
    }

    /// <param name="ControlPlane">Null unless it consists of static pods.</param>
    internal sealed record NodeImageSet(string Local, ProgramImage Addons, ProgramImage? ControlPlane, string? LocalMarker = null);

    private async Task StartAsync(NodeImageSet images, bool isNew, CancellationToken cancellationToken)
    {
        var processes = cluster.Processes.Where(p => p.Spec.StaticPod is null && !GrowingStore.HasNotJoined(cluster, p)).ToList();
        var first = processes.FindAll(p => StartsBeforeApi(p.Spec));
        var earlier = processes.FindAll(p => p.Spec.Kind == ProcessKind.Kubelet && p.IsRunning);
        await StartAsync("processes", first, cancellationToken).ConfigureAwait(false);
        var readiness = new ClusterReadiness(cluster, first, progress, time);
        using var importing = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        try
        {
            var imports = _spec.NodeNumbers.ToDictionary(n => n, n => ImportAsync(n, images, importing.Token));
            if (images.ControlPlane is { } image)
            {
                await Task.WhenAll(_spec.NodeNumbers.Where(ClusterNetwork.IsControlPlaneNode).Select(n => imports[n]))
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

        var missing = await readiness.UnregisteredNodesAsync(cancellationToken).ConfigureAwait(false);
        var rest = await readiness.StartableAsync(processes.Except(first), cancellationToken).ConfigureAwait(false);
        await StartComponentsAsync(rest, earlier.FindAll(k => missing.Contains(k.Spec.Node)), cancellationToken).ConfigureAwait(false);
        var nodes = new ClusterReadiness(cluster, processes, progress, time).WaitForNodesAsync(cancellationToken);
        await InstallAddonsAsync(images.Addons, nodes, isNew, cancellationToken).ConfigureAwait(false);
        await new MachineReadiness(cluster, progress, time).WaitForProcessesAsync(
            p => p.Kind == ProcessKind.Store && !GrowingStore.HasNotJoined(cluster, cluster.Process(p.Name)), cancellationToken)
            .ConfigureAwait(false);
        // If the add-ons were not waited for, their pods may still need the old image.
        if (await nodes.ConfigureAwait(false) is { LockedOut: [], Numbers: var ready } && !isNew && !_spec.IsDisabled(OptionalParts.Proxy))
            await Task.WhenAll(ready.Select(n => RemoveOldImagesAsync(n, images, cancellationToken))).ConfigureAwait(false);
    }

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

    /// <exception cref="ClusterException">The new plan cannot replace the saved one.</exception>
    internal void RequireChangeable(ClusterSpec saved)
    {
        saved.Plan.RequireCompatible(_spec);
        _spec.Plan.RequireCompatible(saved);
        var fits = _spec.Stores == saved.Stores || (_spec.Stores > saved.Stores && _spec.StoresGrowingFrom is not null);
        var changed = !fits ? $"the number of stores cannot be changed from {saved.Stores} to {_spec.Stores}"
            : saved.Layout != _spec.Layout ? $"the layout cannot be changed from {saved.Layout} to {_spec.Layout}"
            : saved.DualStack != _spec.DualStack ? $"dual stack cannot be switched {(_spec.DualStack ? "on" : "off")}"
            : ClusterRanges.All.Where(r => r.Get(saved) != r.Get(_spec))
                .Select(r => $"the network of {r.Of} cannot be changed from {r.Get(saved)} to {r.Get(_spec)}").FirstOrDefault();
        if (changed is not null)
            throw new ClusterException($"{changed}; stop this cluster with `mk down`, which keeps its data, and start another with --state DIR");
        if ((saved.Tracing ?? true) != (_spec.Tracing ?? true) && cluster.Processes.Any(p => p.IsRunning))
            throw new ClusterException("to change --tracing, run `mk down` first, which keeps the data");
        foreach (var mirror in (_spec.RegistryMirrors ?? []).Except(saved.RegistryMirrors ?? []).Select(RegistryMirror.Parse))
            foreach (var n in _spec.NodeNumbers) mirror.RequireWritable(ContainerdProcess.RegistryFolder(n, _paths));

        // No command would find them any more, neither `mk status` nor `mk down`.
        var surplus = new LocalCluster(saved, _paths, time).Processes
            .Where(p => p.IsRunning && cluster.Processes.All(other => other.Name != p.Name))
            .Select(p => p.Name)
            .ToList();
        if (surplus.Count > 0)
            throw new ClusterException($"to remove {string.Join(", ", surplus)} from the cluster, run `mk down` first");
    }

    private AddonInstaller Installer(KubeClient client, ProgramImage image) => new(client, image, _paths.Volumes, time)
    {
        ClusterDns = _spec.ClusterDns,
        HasLoadBalancers = _spec.CloudControllerManagers > 0 && !_spec.IsDisabled(OptionalParts.LoadBalancer),
        TimeLimit = cluster.Timeout,
        Disabled = _spec.Disabled ?? [],
        MultiTenant = _spec.MultiTenant,
        LoadBalancerPool = [_spec.Network.LoadBalancerCidr],
        Notify = progress.WarnOnce,
    };

    internal static Func<int, string?> Created(string what) => n => n == 0 ? "nothing to do" : $"{Count(n, what)} created";

    private static string Count(int n, string what) => n == 1 ? $"1 {what}" : $"{n} {what}s";

    /// <summary>A cluster without an encryption key gets one. An API server that went on running without it could not read the Secrets
    /// that the others write, and the console would restart API servers without it.</summary>
    private async Task StopServersWithoutKeyAsync(CancellationToken cancellationToken)
    {
        if (File.Exists(_paths.EncryptionConfig)) return;
        foreach (var process in cluster.Processes.Where(p => p.Spec.Kind is ProcessKind.ApiServer or ProcessKind.Console && p.IsRunning))
            await process.StopAsync(StopGrace, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>A console that listens on another port than the new one is stopped, so that it is started with the new one.</summary>
    private async Task ConfigureConsoleAsync(ClusterSpec? saved, CancellationToken cancellationToken)
    {
        if (cluster.Processes.FirstOrDefault(p => p.Spec.Kind == ProcessKind.Console) is not { } console) return;
        if (saved is not null && saved.ConsolePort != _spec.ConsolePort)
            await console.StopAsync(StopGrace, cancellationToken).ConfigureAwait(false);
        // The console writes a new one when it starts. The file stays, and with it its owner.
        if (!console.IsRunning) PemFiles.WritePrivate(_paths.ConsoleToken, "");
    }

    /// <summary>Proxies are started again in the new mode. They remove the rules of the old one when they have written their own.
    /// Kubelets are started again with their new share of the process IDs, or with the resolver. That does not restart their pods.
    /// </summary>
    private Task StopOutdatedAsync(ClusterSpec saved, CancellationToken cancellationToken) => Task.WhenAll(cluster.Processes
        .Where(p => (p.Spec.Kind == ProcessKind.Proxy && saved.ProxyMode != _spec.ProxyMode)
            || Component.Differs(p.Spec.Kind, saved, _spec)
            || (ClusterLayout.HasTenancy(p.Spec.Kind) && saved.MultiTenant != _spec.MultiTenant)
            || (p.Spec.Kind is ProcessKind.Proxy or ProcessKind.CloudControllerManager
                && Array.Exists([OptionalParts.Proxy, OptionalParts.LoadBalancer], p => saved.IsDisabled(p) != _spec.IsDisabled(p)))
            || (p.Spec.Kind == ProcessKind.Kubelet
                && (saved.NodeNumbers.Count, saved.HasResolver) != (_spec.NodeNumbers.Count, _spec.HasResolver)))
        .Select(p => p.StopAsync(StopGrace, cancellationToken)));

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

    private async Task<NodeImageSet> BuildImagesAsync(CancellationToken cancellationToken)
    {
        var local = LocalImages.EnsureAsync(_paths.Images, cancellationToken);
        var addons = await ProgramImage.OfAddonsAsync(_paths.Binaries, cancellationToken).ConfigureAwait(false);
        var programs = cluster.Processes.Where(p => p.Spec.StaticPod is not null).Select(p => p.Spec.FileName).Distinct().ToList();
        var controlPlane = programs.Count == 0 ? null
            : await ProgramImage.OfControlPlaneAsync(programs, cancellationToken).ConfigureAwait(false);
        addons.EnsureArchive(_paths.Images);
        controlPlane?.EnsureArchive(_paths.Images);
        var archive = await local.ConfigureAwait(false);
        return new NodeImageSet(archive, addons, controlPlane, LocalImages.MarkerOf(archive));
    }

    private async Task<bool> ImportAsync(int node, NodeImageSet images, CancellationToken cancellationToken)
    {
        List<string> archives = [images.Local, images.Addons.EnsureArchive(_paths.Images)];
        if (ClusterNetwork.IsControlPlaneNode(node)) archives.Add(images.ControlPlane!.EnsureArchive(_paths.Images));
        await _containers.StartRuntimeAsync(node, cancellationToken).ConfigureAwait(false);
        return await NodeImages.ImportAsync(_paths.ContainerdSocket(node), archives, time, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Restores the admission policies before it waits for any worker node, so that a stolen one cannot prevent that.</summary>
    internal async Task FinishImportsAsync(ProgramImage image, Dictionary<int, Task<bool>> imports, ClusterReadiness readiness, bool isNew,
        CancellationToken cancellationToken)
    {
        if (!isNew)
        {
            await using var client = cluster.Connect();
            var installer = Installer(client, image);
            foreach (var text in await installer.ApplyPoliciesAsync(cancellationToken).ConfigureAwait(false))
                progress.Line("!", "policies", text);
        }

        await progress.StepAsync("node images", () => readiness.WaitForImportsAsync(imports, cancellationToken),
            n => n == 0 ? "already imported" : $"imported into {Count(n, "node")}").ConfigureAwait(false);
    }

    /// <summary>Removes the images of earlier builds. Call it after the pods that use them have been replaced.</summary>
    internal async Task RemoveOldImagesAsync(int node, NodeImageSet images, CancellationToken cancellationToken)
    {
        using var timeout = new CancellationTokenSource(RemovalTimeout, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
        try
        {
            foreach (var name in new[] { images.Addons.Name, images.ControlPlane?.Name, images.LocalMarker }.OfType<string>())
                await NodeImages.RemoveOtherTagsAsync(_paths.ContainerdSocket(node), name, either.Token).ConfigureAwait(false);
        }
        catch (Exception e) when (!cancellationToken.IsCancellationRequested)
        {
            var reason = timeout.IsCancellationRequested ? "containerd does not respond" : e.Message;
            progress.Line("!", "node images", $"old ones were not removed from {ClusterNetwork.NodeName(node)}: {reason}");
        }
    }

    /// <summary>Add-ons that have no node to run on are only reported.</summary>
    /// <param name="nodes">Completes when the nodes are Ready.</param>
    internal async Task InstallAddonsAsync(ProgramImage image, Task<ReadyNodes> nodes, bool isNew, CancellationToken cancellationToken)
    {
        // In a new cluster, all replicas would go to the first node that is Ready.
        if (isNew) await nodes.ConfigureAwait(false);
        await using var client = cluster.Connect();
        var installer = Installer(client, image);
        var applied = installer.ApplyAsync(cancellationToken);
        await Task.WhenAll(applied, nodes).ConfigureAwait(false);
        var lockedOut = (await nodes.ConfigureAwait(false)).LockedOut;
        IReadOnlyList<string> missing = [.. await applied.ConfigureAwait(false),
            .. lockedOut.Select(n => $"not waiting for their pods, because {n} is locked out but not deleted")];
        var own = Addon.All.Select(a => a.Name).Except(installer.NotOurs).ToList();
        if (_spec.MultiTenant) progress.Line("✓", "multi-tenant", "the limits for tenants are on");
        if (_spec.Disabled is { } disabled) progress.Line("✓", "disabled", string.Join(", ", disabled));
        if (_spec.IsDisabled(OptionalParts.Proxy)) progress.WarnOnce("add-ons", AddonReadiness.WithoutProxy);
        else if (missing.Count == 0 && own.Count > 0)
            missing = await progress.StepAsync("add-ons", WaitAsync,
                left => left.Count == 0 ? string.Join(", ", own) + " ready" : null).ConfigureAwait(false);
        foreach (var text in missing) progress.Lacks("add-ons", text);

        async Task<IReadOnlyList<string>> WaitAsync() =>
            await new AddonReadiness(cluster, client, image.Name, time) { Patience = cluster.Timeout, Skipped = installer.NotOurs }
                .WaitAsync(cancellationToken).ConfigureAwait(false) is [_, ..] absent ? absent
                : await installer.WaitAsync(cancellationToken).ConfigureAwait(false);
    }
}
