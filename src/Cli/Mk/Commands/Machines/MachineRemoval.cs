using MiniKube.Cli.Mk.Commands.Verbs;
using MiniKube.Cli.Mk.Needs;
using MiniKube.Cli.Mk.StoreAccess;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Client.Rest;
using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Joining;
using MiniKube.Machinery.Cluster.Lifecycle;
using MiniKube.Machinery.Cluster.Machine;
using MiniKube.Machinery.Cluster.Model;
using MiniKube.Machinery.Cluster.Network;

namespace MiniKube.Cli.Mk.Commands.Machines;

/// <summary>Takes a machine out of the cluster: its pods, its store member, its place in the balancers, and its Node, in this order. Each
/// step does nothing if it has been done, so an interrupted removal can be repeated.</summary>
/// <param name="member">The machine on which the command runs.</param>
internal sealed class MachineRemoval(Member member, Progress progress, TimeProvider time)
{
    private static readonly TimeSpan QuorumTimeout = TimeSpan.FromSeconds(30);

    private readonly MachineSpec _own = member.Machine;

    /// <summary>For the drain.</summary>
    public TimeSpan Timeout { get; init; } = LocalCluster.DefaultTimeout;

    /// <summary>Whether pods without a controller are deleted, and disruption budgets are ignored.</summary>
    public bool IsForced { get; init; }

    /// <summary>Whether the cluster had removed this machine without it. Its store member may then have writes that no other has.
    /// </summary>
    public bool WasRemoved { get; private set; }

    private string Kubeconfig => _own.IsControlPlane ? member.Paths.AdminKubeconfig : member.Paths.Kubeconfig($"kubelet-{_own.Name}");

    /// <summary>Drains and removes this machine. Its processes are left to the caller.</summary>
    public async Task LeaveAsync(CancellationToken cancellationToken)
    {
        await RequireProofAsync(cancellationToken);
        if (_own.IsControlPlane && ControlPlaneList.Load(member.Paths).Machines.All(m => m.Name == _own.Name))
            throw new CommandException($"{_own.Name} is the only machine of the control plane, so the cluster would end with it; "
                + "to end it, and to keep its volumes and a last backup, run: mk reset");
        if (await FinishIfRemovedAsync(cancellationToken)) return;
        await using var client = await ConnectAsync(_own.Name, cancellationToken);
        if (_own.IsControlPlane) await RequireQuorumAsync(_own.Name, _own.Address, cancellationToken);
        if (await FindOwnNodeAsync(client, cancellationToken) is { IsReady: true } node) await DrainAsync(client, node, cancellationToken);
        await WithdrawAsync(cancellationToken);
    }

    /// <summary>Removes this machine without a drain.</summary>
    public async Task WithdrawAsync(CancellationToken cancellationToken)
    {
        if (!File.Exists(Kubeconfig)) return;
        await RequireProofAsync(cancellationToken);
        if (await FinishIfRemovedAsync(cancellationToken)) return;
        await ResumeStoreAsync(cancellationToken);
        await using var client = await ConnectAsync(_own.Name, cancellationToken);
        if (_own.IsControlPlane) await RemoveFromControlPlaneAsync(client, _own.Name, _own.Address, cancellationToken);
        await member.Cluster.Process("kubelet").StopAsync(cancellationToken);
        if (await FindOwnNodeAsync(client, cancellationToken) is null) return;
        await progress.StepAsync("node", () => _own.IsControlPlane ? Departures.RemoveAsync(client, _own.Name, cancellationToken)
            : Departures.RequestAsync(client, _own.Name, time, cancellationToken), $"{_own.Name} is removed");
    }

    /// <summary>Removes another machine, which is drained only if it runs.</summary>
    /// <returns>Whether it does.</returns>
    public async Task<bool> RemoveAsync(string name, CancellationToken cancellationToken)
    {
        await using var admin = await ConnectAsync(name, cancellationToken);
        var node = await FindNodeAsync(admin, name, cancellationToken);
        var address = (await ClusterRecord.FindAsync(admin, cancellationToken))?.ControlPlane.FirstOrDefault(m => m.Name == name)?.Address;
        // A join that was interrupted may have left a store member, and nothing else.
        var members = await member.Store().ListAsync(cancellationToken);
        address ??= members.Select(m => (m.Name, new Uri(m.PeerUrl).Host))
            .FirstOrDefault(m => m.Name == $"store-{name}" || (m.Name.Length == 0 && m.Host == name)).Host;
        if (node is null && address is null && !await Departures.HasLeftAsync(admin, name, cancellationToken))
            throw new CommandException($"the cluster has no machine with the name \"{name}\"; see `mk status`");
        if (address is not null) await RequireQuorumAsync(name, address, cancellationToken);
        var isAlive = node is not null && await IsAliveAsync(node, cancellationToken);
        if (isAlive) await DrainAsync(admin, node!, cancellationToken);
        if (address is not null) await RemoveFromControlPlaneAsync(admin, name, address, cancellationToken);
        if (node is not null)
            await progress.StepAsync("node", () => Departures.RemoveAsync(admin, name, cancellationToken), $"{name} is removed");
        return isAlive;
    }

    /// <exception cref="CommandException">This machine may be a copy, which would remove its original.</exception>
    private async Task RequireProofAsync(CancellationToken cancellationToken)
    {
        if (await member.IdentifyAsync(cancellationToken) is var standing && !standing.MayWithdraw())
            throw MemberProof.Refusal(standing, _own);
    }

    /// <summary>The store is not asked, because the one that this machine knows may have been replaced in a recovery.</summary>
    /// <returns>Whether the cluster has already removed this machine.</returns>
    private async Task<bool> FinishIfRemovedAsync(CancellationToken cancellationToken)
    {
        if (await RemovalCheck.FindServerAsync(_own, member.Paths, cancellationToken) is not { } server) return false;
        await using var admin = MachineJoin.ConnectDirectly(Kubeconfig, server);
        if (await FindOwnNodeAsync(admin, cancellationToken) is not null) await Departures.RemoveAsync(admin, _own.Name, cancellationToken);
        return WasRemoved = true;
    }

    /// <summary>A dead node stays Ready for most of a minute, and again after a recovery of the store. Its drain would never end.</summary>
    private static async Task<bool> IsAliveAsync(Node node, CancellationToken cancellationToken)
    {
        if (!node.IsReady) return false;
        try
        {
            foreach (var address in node.InternalIPs.Take(1))
                await ClusterDiscovery.ReachAsync(address, MachinePorts.Kubelet, cancellationToken);
            return true;
        }
        catch (ClusterException)
        {
            return false;
        }
    }

    /// <summary>After a reboot during a join, the cluster may need this machine's vote in order to take it away again.</summary>
    private async Task ResumeStoreAsync(CancellationToken cancellationToken)
    {
        if (!Directory.Exists(Path.Combine(member.Paths.Store(1), "member")) || !MachineFolder.IsJoining(member.Paths)) return;
        if (member.Cluster.Process("store") is not { IsRunning: false } store) return;
        if (await FindServerAsync(_own.Name, cancellationToken) is not null) return;
        await MachineKernel.PrepareBootAsync(member.Cluster, progress, cancellationToken);
        await store.StartAsync(cancellationToken);
    }

    private async Task RequireQuorumAsync(string name, string address, CancellationToken cancellationToken)
    {
        var members = await member.Store().ListAsync(cancellationToken);
        if (members.FirstOrDefault(m => m.PeerUrl == Member.PeerUrl(address)) is { } leaving
            && StoreMembership.RefusalToRemove(members, leaving) is { } refusal)
            throw new CommandException($"{name} cannot leave, because that would destroy the quorum: {refusal}");
    }

    private async Task RemoveFromControlPlaneAsync(KubeClient admin, string name, string address, CancellationToken cancellationToken)
    {
        await progress.StepAsync("store", () => member.Store().RemoveAsync(Member.PeerUrl(address), cancellationToken),
            $"store-{name} is removed");
        if ((await ClusterRecord.FindAsync(admin, cancellationToken))?.ControlPlane.Contains(new(name, address)) == true)
            await ClusterRecord.RemoveAsync(admin, name, cancellationToken);
    }

    /// <summary>A drain that fails leaves the node as schedulable as it was.</summary>
    private async Task DrainAsync(KubeClient client, Node node, CancellationToken cancellationToken)
    {
        string[] words =
        [
            node.Name, "--ignore-daemonsets", "--delete-emptydir-data", $"--timeout={Math.Ceiling(Timeout.TotalSeconds)}s",
            .. IsForced ? ["--force", "--disable-eviction"] : Array.Empty<string>(),
        ];
        try
        {
            await progress.StepAsync("drain", () => DrainCommand.RunAsync(client, words, time, cancellationToken), "the pods are evicted");
        }
        catch (Exception) when (node.Spec?.Unschedulable != true)
        {
            var uncordon = """{"spec": {"unschedulable": null}}"""u8.ToArray();
            await client.Resource<Node>().PatchAsync(null, node.Name, PatchKind.Merge, uncordon, null, CancellationToken.None);
            throw;
        }
    }

    /// <returns>Null if there is none, or if another machine has taken the name since this one was removed.</returns>
    private async Task<Node?> FindOwnNodeAsync(KubeClient client, CancellationToken cancellationToken) =>
        await FindNodeAsync(client, _own.Name, cancellationToken) is { } node && node.InternalIPs.Take(1).All(a => a == _own.Address)
            ? node
            : null;

    /// <returns>Null if it has been removed.</returns>
    private static async Task<Node?> FindNodeAsync(KubeClient client, string name, CancellationToken cancellationToken)
    {
        try
        {
            return await client.Resource<Node>().FindAsync(null, name, cancellationToken);
        }
        catch (StatusException e) when (Departures.IsLockedOut(e))
        {
            return null;
        }
    }

    /// <summary>A client of an API server that is ready, and that does not go away with the machine that leaves.</summary>
    private async Task<KubeClient> ConnectAsync(string leaving, CancellationToken cancellationToken) =>
        MachineJoin.ConnectDirectly(Kubeconfig, await WaitForServerAsync(leaving, cancellationToken) ?? throw new ClusterException(
            $"the control plane ({Member.Names(Others(leaving))}) does not respond, or its store has no quorum; start the "
            + "machines that are off, and repeat a join that was interrupted, or see `mk store recover`"));

    private IEnumerable<ControlPlaneMachine> Others(string name) => ControlPlaneList.Load(member.Paths).Machines.Where(m => m.Name != name);

    /// <summary>After a power cut, the others may still be starting, or electing a leader.</summary>
    private async Task<Uri?> WaitForServerAsync(string leaving, CancellationToken cancellationToken)
    {
        for (var begin = time.GetTimestamp(); ; await Task.Delay(TimeSpan.FromMilliseconds(500), time, cancellationToken))
        {
            var server = await FindServerAsync(leaving, cancellationToken);
            if (server is not null || time.GetElapsedTime(begin) > QuorumTimeout) return server;
        }
    }

    private async Task<Uri?> FindServerAsync(string leaving, CancellationToken cancellationToken)
    {
        await foreach (var probe in Task.WhenEach(Others(leaving).Select(m => ProbeAsync(m.Address, cancellationToken))))
            if (await probe is { } server) return server;
        return null;
    }

    private async Task<Uri?> ProbeAsync(string address, CancellationToken cancellationToken)
    {
        var server = new Uri($"https://{address}:{ClusterNetwork.LoadBalancerPort}");
        await using var client = KubeClient.FromConfig(ClusterDiscovery.Verified(server, File.ReadAllText(member.Paths.PkiFile("ca.crt"))),
            new KubeClientOptions { Timeout = TimeSpan.FromSeconds(15) });
        try
        {
            return (await client.Raw.SendAsync(HttpMethod.Get, "/readyz", null, null, null, cancellationToken)).IsSuccess ? server : null;
        }
        catch (HttpRequestException)
        {
            return null;
        }
    }
}
