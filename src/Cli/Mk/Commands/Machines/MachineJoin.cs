using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Client.Rest;
using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Joining;
using MiniKube.Machinery.Cluster.Lifecycle;
using MiniKube.Machinery.Cluster.Model;
using MiniKube.Machinery.Cluster.Processes;

namespace MiniKube.Cli.Mk.Commands.Machines;

/// <summary>The steps of a join. A failure or Ctrl+C undoes them. After a crash, the state folder says so, and the next join undoes them
/// first. The store member gets its vote as late as possible: until then, the cluster does not depend on this machine.</summary>
internal sealed class MachineJoin(DiscoveredCluster cluster, JoinToken token, Member member, Progress progress, TimeProvider time)
{
    private static readonly TimeSpan UndoTimeout = TimeSpan.FromSeconds(75);

    private readonly ClusterPaths _paths = member.Paths;
    private readonly MachineSpec _machine = member.Machine;

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        await JoinChecks.RunAsync(cluster, member, cancellationToken);
        var keys = _machine.IsControlPlane ? await cluster.ReadKeysAsync(cancellationToken) : null;
        await new MachineStarter(member.Cluster, progress, time).PrepareAsync(cancellationToken);
        try
        {
            MachineFolder.BeginJoin(_paths);
            MachineFolder.Create(member.Cluster);
            ControlPlaneList.Empty.With(cluster.Record.ControlPlane).Save(_paths);
            await (keys is null ? JoinAsWorkerAsync(cancellationToken) : JoinControlPlaneAsync(keys, cancellationToken));
            MachineFolder.EndJoin(_paths);
        }
        catch (Exception)
        {
            await TryUndoAsync();
            throw;
        }
    }

    private async Task JoinAsWorkerAsync(CancellationToken cancellationToken)
    {
        var starter = new MachineStarter(member.Cluster, progress, time);
        var credentials = new NodeCredentials(_machine, _paths, time) { Timeout = member.Cluster.Timeout };
        await progress.StepAsync("certificates", () => credentials.BootstrapAsync(cluster, cancellationToken), "3 signed by the cluster");
        await starter.ConfigureAsync(cancellationToken);
        await StartNodeAsync(starter, cancellationToken);
    }

    private async Task JoinControlPlaneAsync(byte[] keys, CancellationToken cancellationToken)
    {
        new KeptData(_paths).TakeKeys(keys, token.Key!, progress);
        if (member.LacksBucketCredentials)
            throw new CommandException("the token was created without the credentials for the cluster's backups; "
                + "on the machine where --backup-url was given, run: mk token create --control-plane");
        await new MachineCertificates(member.Cluster).EnsureAsync(cancellationToken);
        await using (var admin = ConnectDirectly(_paths.AdminKubeconfig, cluster.Server, member.Cluster.PatientOptions))
        {
            await JoinChecks.RequireFreeNamesAsync(admin, cluster.Record, _machine.TlsSans, cancellationToken);
            await Departures.ReadmitAsync(admin, _machine.Name, null, cancellationToken);
        }

        var peer = Member.PeerUrl(_machine.Address);
        var store = member.Store(member.Cluster.Timeout);
        var members = await progress.StepAsync("store", () => store.AddLearnerAsync(_machine.StoreName, peer, cancellationToken),
            _ => $"{_machine.StoreName} is a learner");
        var joined = member.With(member.Cluster.Spec.On(_machine with { InitialCluster = members }));
        var starter = new MachineStarter(joined.Cluster, progress, time);
        await starter.ConfigureAsync(cancellationToken);
        await joined.Cluster.Process("store").StartAsync(cancellationToken);
        await StartNodeAsync(starter, cancellationToken);
        await progress.StepAsync("store", () => store.PromoteAsync(peer, cancellationToken), $"{_machine.StoreName} has a vote");
        await starter.StartAsync("control plane", _ => true, cancellationToken);
        await starter.WaitForHealthAsync(joined.Cluster.Process("apiserver"), cancellationToken);
        await starter.EnterControlPlaneAsync(cancellationToken);
        await PublishNamesAsync(member, cancellationToken);
    }

    /// <summary>The kubelet starts last, so that no pod is sent to a node without images.</summary>
    private static async Task StartNodeAsync(MachineStarter starter, CancellationToken cancellationToken)
    {
        await starter.StartAsync("processes", p => p.Kind is ProcessKind.Containerd or ProcessKind.LoadBalancer, cancellationToken);
        await Task.WhenAll(starter.ImportImagesAsync(cancellationToken), starter.WaitForApiAsync(cancellationToken));
        await starter.StartAsync("node agents", p => p.Kind is ProcessKind.Agent or ProcessKind.Kubelet or ProcessKind.Proxy,
            cancellationToken);
        await starter.WaitForNodeAsync(cancellationToken);
    }

    /// <summary>Gives all API servers the names that this machine got with <c>--tls-san</c>.</summary>
    public static async Task PublishNamesAsync(Member member, CancellationToken cancellationToken)
    {
        if (!member.Machine.IsControlPlane) return;
        await using var admin = member.Cluster.ConnectPatiently();
        var names = member.Machine.TlsSans;
        if (await ClusterRecord.FindAsync(admin, cancellationToken) is not { } record || !names.Except(record.Settings.TlsSans).Any())
            return;
        await JoinChecks.RequireFreeNamesAsync(admin, record, names, cancellationToken);
        await ClusterRecord.PublishAsync(admin, record.Settings with { TlsSans = [.. record.Settings.TlsSans.Union(names)] },
            cancellationToken);
    }

    private async Task TryUndoAsync()
    {
        try
        {
            await UndoAsync(new KindTable(member.Cluster.Kind), _paths, progress, time, CancellationToken.None);
        }
        catch (Exception e) when (e is CommandException or ClusterException or IOException)
        {
            progress.Line("!", "undo", Installation.Hint(e.Message));
        }
    }

    /// <summary>Takes out of the cluster whatever an unfinished join has added to it, and clears this machine.</summary>
    /// <exception cref="CommandException">The cluster does not respond. The machine is left as it is, so that this can be repeated.
    /// </exception>
    public static async Task UndoAsync(KindTable kinds, ClusterPaths paths, Progress progress, TimeProvider time,
        CancellationToken cancellationToken)
    {
        if (Member.Find(kinds, paths, time) is not { } member)
        {
            MachineFolder.Clear(paths);
            return;
        }

        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(UndoTimeout);
        try
        {
            await new MachineRemoval(member, new Progress(TextWriter.Null, time), time).WithdrawAsync(limit.Token);
        }
        catch (Exception e) when (!cancellationToken.IsCancellationRequested
            && e is CommandException or ClusterException or HttpRequestException or StatusException or OperationCanceledException)
        {
            throw new CommandException($"the unfinished join could not be undone ({e.Message}); when the cluster responds, "
                + "repeat the join or run `mk leave`. If the cluster is gone, run `mk reset`");
        }

        await member.ClearAsync(new Progress(TextWriter.Null, time), cancellationToken);
        progress.Line("✓", "undo", "the unfinished join is undone, on this machine and in the cluster");
    }

    /// <summary>A client that does not need this machine's balancer.</summary>
    public static KubeClient ConnectDirectly(string kubeconfig, Uri server, KubeClientOptions? options = null) =>
        KubeClient.FromConfig(KubeConfigFile.Load(kubeconfig) with { Server = server, TlsServerName = "kubernetes" }, options);
}
