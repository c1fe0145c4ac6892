using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Client.Rest;
using MiniKube.Machinery.Cluster.Addons;
using MiniKube.Machinery.Cluster.Faults;
using MiniKube.Machinery.Cluster.Joining;
using MiniKube.Machinery.Cluster.Machine;
using MiniKube.Machinery.Cluster.Model;
using MiniKube.Machinery.Cluster.Processes;

namespace MiniKube.Machinery.Cluster.Lifecycle;

/// <summary>The steps that bring one machine to its planned state. Each does only what is missing. <see cref="RunAsync"/> is their order
/// for a machine that is a member; <c>mk join</c> has steps of its own between them.</summary>
public sealed class MachineStarter(LocalCluster cluster, Progress progress, TimeProvider time)
{
    private static readonly byte[] ControlPlaneLabel =
        System.Text.Encoding.UTF8.GetBytes($$$$"""{"metadata": {"labels": {"{{{{MachineAddons.ControlPlaneLabel}}}}": ""}}}""");

    private readonly ClusterPaths _paths = cluster.Paths;
    private readonly MachineSpec _machine = cluster.Spec.RequireMachine();
    private readonly MachineReadiness _readiness = new(cluster, progress, time);

    /// <summary>Starts whatever is not running, and returns when the node, its processes and its add-ons work.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        await StartNodeAsync(cancellationToken).ConfigureAwait(false);
        await WaitUntilUsableAsync(cancellationToken).ConfigureAwait(false);
        UnfinishedChange.End(_paths, MachineChange.StartAfterRestore);
    }

    /// <summary>Returns when the node is Ready, for a caller whose next step may be what repairs an add-on.</summary>
    public async Task StartNodeAsync(CancellationToken cancellationToken)
    {
        var isFirstStart = !Directory.Exists(_paths.Node(1));
        await PrepareAsync(cancellationToken).ConfigureAwait(false);
        await ConfigureAsync(cancellationToken).ConfigureAwait(false);
        if (await RemovalCheck.FindServerAsync(_machine, _paths, cancellationToken).ConfigureAwait(false) is not null)
            throw _readiness.Removed();
        await cluster.Faults.HealAsync(null, cancellationToken).ConfigureAwait(false);
        // The other machines may be off, so a member starts all at once. The clients of a new API would only slow it down.
        await StartAsync("processes", p => !isFirstStart || IsServer(p.Kind), cancellationToken).ConfigureAwait(false);
        await Task.WhenAll(ImportImagesAsync(cancellationToken), StartControllersAsync(isFirstStart, cancellationToken))
            .ConfigureAwait(false);
        await RestartUnregisteredKubeletAsync(isFirstStart, cancellationToken).ConfigureAwait(false);
        if (isFirstStart) await StartAsync("components", _ => true, cancellationToken).ConfigureAwait(false);
        await Task.WhenAll(WaitForNodeAsync(cancellationToken), InstallAddonsAsync(isFirstStart, usesOwnSpec: false, cancellationToken))
            .ConfigureAwait(false);
        if (_machine.IsControlPlane) await EnterControlPlaneAsync(cancellationToken).ConfigureAwait(false);
    }

    /// <summary>After a boot, before any process starts: makes the derived files again, and prepares the kernel.</summary>
    public async Task PrepareBootAsync(CancellationToken cancellationToken)
    {
        // The next attempt deletes the store, so it must not accept writes.
        if (UnfinishedChange.Read(_paths) == MachineChange.Restore) UnfinishedChange.RequireNone(_paths);
        // A copy of the machine would act with the original's identity. systemd repeats this, so the address can come late.
        if (!MachineIdentity.HasAddress(_machine.Address))
            throw new ClusterException($"this machine does not have the address {_machine.Address}, so it does not start as "
                + $"{_machine.Name}; see `mk doctor`");
        await new MachineFiles(cluster, progress).RepairAsync(cancellationToken).ConfigureAwait(false);
        await MachineKernel.PrepareBootAsync(cluster, progress, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Waits until the processes and the add-ons of this machine work. The API can respond without them, from another machine.
    /// </summary>
    /// <exception cref="ClusterException">One of them keeps crashing, or is not ready in time.</exception>
    public async Task WaitUntilUsableAsync(CancellationToken cancellationToken)
    {
        await _readiness.WaitForProcessesAsync(p => p.Kind != ProcessKind.Console, cancellationToken).ConfigureAwait(false);
        if (cluster.Spec.IsDisabled(OptionalParts.Proxy)) progress.WarnOnce("add-ons", AddonReadiness.WithoutProxy);
        if (!_machine.HasPodNetwork || cluster.Spec.IsDisabled(OptionalParts.Proxy)) return;
        await using var client = _machine.IsControlPlane ? cluster.Connect() : cluster.ConnectAsNode();
        var installer = MachineAddons.Installer(cluster, client, null, progress, time);
        if (_machine.IsControlPlane) await installer.FindReplacedAsync(cancellationToken).ConfigureAwait(false);
        var addons = new AddonReadiness(cluster, client, MachineAddons.Image, time) { Skipped = installer.NotOurs };
        var missing = await progress.StepAsync("add-ons", () => addons.WaitAsync(cancellationToken),
            left => left.Count == 0 ? "ready" : null).ConfigureAwait(false);
        foreach (var text in missing) progress.Lacks("add-ons", text);
    }

    /// <summary>Checks the machine, and installs the packages that it lacks. The state folder is not touched.</summary>
    /// <exception cref="ClusterException">It cannot be a node.</exception>
    public Task PrepareAsync(CancellationToken cancellationToken) => cluster.Nodes.PrepareAsync(progress, cancellationToken);

    /// <summary>Saves the spec, issues the certificates on the control plane, and writes all configuration files and units.</summary>
    public async Task ConfigureAsync(CancellationToken cancellationToken)
    {
        MachineFolder.Create(cluster);
        HardwareRecord.Save(_machine.Address, _paths);
        await new MachineFiles(cluster, progress).WriteAsync(cancellationToken).ConfigureAwait(false);
        await cluster.Nodes.CreateAsync(progress, cancellationToken).ConfigureAwait(false);
        if (cluster.Spec.ConsolePort != 0 && !File.Exists(_paths.ConsoleToken)) Hosting.Tls.PemFiles.WritePrivate(_paths.ConsoleToken, "");
        if (cluster.User is { } user) await user.ShareAsync(_paths, cancellationToken).ConfigureAwait(false);
        if (_machine.HasSystemd)
            await new SystemdUnits(_paths).InstallAsync(cluster.Processes.Select(p => p.Spec), cancellationToken).ConfigureAwait(false);
    }

    public Task StartAsync(string step, Func<ProcessSpec, bool> includes, CancellationToken cancellationToken) =>
        progress.StepAsync(step, async () =>
        {
            var started = 0;
            // The store is first and alone, because it refuses to start without its data.
            var groups = cluster.Processes.Where(p => includes(p.Spec)).GroupBy(p => p.Spec.Kind != ProcessKind.Store).OrderBy(g => g.Key);
            foreach (var group in groups)
                started += (await Task.WhenAll(group.Select(p => p.StartAsync(cancellationToken))).ConfigureAwait(false)).Count(s => s);
            return started;
        }, started => started == 0 ? "all are running" : $"{started} started");

    public Task ImportImagesAsync(CancellationToken cancellationToken) =>
        progress.StepAsync("images", () => new MachineImages(_paths, time).ImportAsync(cancellationToken),
            isNew => isNew ? "pause, busybox, the example's web server and the add-ons are available" : null);

    public Task WaitForApiAsync(CancellationToken cancellationToken) =>
        progress.StepAsync("API", () => _readiness.WaitForApiAsync(cancellationToken), "responds through this machine's balancer");

    /// <summary>Also waits for the proxy: a node is Ready without it, but no Service works there.</summary>
    public Task WaitForNodeAsync(CancellationToken cancellationToken) => progress.StepAsync("node", async () =>
    {
        await _readiness.WaitForNodeAsync(cancellationToken).ConfigureAwait(false);
        await WaitForHealthAsync(cluster.Process("proxy"), cancellationToken).ConfigureAwait(false);
    }, _machine.HasPodNetwork ? $"{_machine.Name} is Ready" : $"{_machine.Name} is registered, and will be Ready with a CNI plugin");

    public Task WaitForHealthAsync(ClusterProcess process, CancellationToken cancellationToken) =>
        _readiness.WaitForHealthAsync(process, cancellationToken);

    /// <summary>Has the balancers of all machines use this one. A kubelet may not give its node the label itself.</summary>
    public async Task EnterControlPlaneAsync(CancellationToken cancellationToken)
    {
        await using var admin = cluster.ConnectPatiently();
        await admin.Resource<Node>().PatchAsync(null, _machine.Name, PatchKind.Merge, ControlPlaneLabel, null, cancellationToken)
            .ConfigureAwait(false);
        await ClusterRecord.EnterAsync(admin, cluster.Spec, _paths, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Applies the manifests, unless this is a worker, or a newer version has applied its own.</summary>
    public Task InstallAddonsAsync(bool isFirstStart, CancellationToken cancellationToken) =>
        InstallAddonsAsync(isFirstStart, usesOwnSpec: true, cancellationToken);

    /// <param name="usesOwnSpec">False if another machine may have changed the cluster's settings since this one has read them.</param>
    private async Task InstallAddonsAsync(bool isFirstStart, bool usesOwnSpec, CancellationToken cancellationToken)
    {
        if (!_machine.IsControlPlane) return;
        await using var patient = cluster.ConnectPatiently();
        var record = isFirstStart ? null : await ClusterRecord.FindAsync(patient, cancellationToken).ConfigureAwait(false);
        if (record?.Settings.CompareVersion(_machine.Version) < 0) return;

        // The installer repeats its requests itself.
        await using var admin = cluster.Connect();
        var installer = MachineAddons.Installer(cluster, admin, usesOwnSpec ? null : record?.Settings, progress, time);
        foreach (var text in await installer.ApplyAsync(cancellationToken).ConfigureAwait(false))
            progress.Lacks("add-ons", text);
    }

    /// <summary>Waits for the API. The scheduler and the controllers need nothing else, so they do not wait for the images.</summary>
    private async Task StartControllersAsync(bool isFirstStart, CancellationToken cancellationToken)
    {
        await WaitForApiAsync(cancellationToken).ConfigureAwait(false);
        if (!isFirstStart || !_machine.IsControlPlane) return;
        await StartAsync("controllers", p => p.Kind is ProcessKind.Scheduler or ProcessKind.ControllerManager, cancellationToken)
            .ConfigureAwait(false);
    }

    private static bool IsServer(ProcessKind kind) =>
        kind is ProcessKind.Store or ProcessKind.ApiServer or ProcessKind.LoadBalancer or ProcessKind.Containerd;

    /// <summary>A kubelet registers only when it starts, and its Node may have been deleted, or lost in a restore.</summary>
    private async Task RestartUnregisteredKubeletAsync(bool isFirstStart, CancellationToken cancellationToken)
    {
        var kubelet = cluster.Process("kubelet");
        if (isFirstStart || time.GetUtcNow() - kubelet.ReadRecord()?.StartedAt < progress.Elapsed) return;
        await using var client = cluster.ConnectAsNode(cluster.PatientOptions);
        if (await client.Resource<Node>().FindAsync(null, _machine.Name, cancellationToken).ConfigureAwait(false) is not null) return;
        await kubelet.StopAsync(cancellationToken).ConfigureAwait(false);
        await kubelet.StartAsync(cancellationToken).ConfigureAwait(false);
    }
}
