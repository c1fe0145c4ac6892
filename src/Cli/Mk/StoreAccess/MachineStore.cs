using System.Text.Json;
using System.Text.Json.Serialization;
using Grpc.Core;
using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Joining;
using MiniKube.Machinery.Cluster.Model;
using MiniKube.Machinery.Cluster.Planning;

namespace MiniKube.Cli.Mk.StoreAccess;

/// <summary>What differs on a machine of <c>mk init</c> or <c>mk join</c>: it has one member of the store or none, and the others are
/// elsewhere.</summary>
internal static class MachineStore
{
    /// <summary>What follows when the machine's member has become the only one of a new store.</summary>
    public static string NextSteps(ClusterPaths paths) => Installation.Hint(ControlPlaneList.Load(paths).Machines.Count <= 1
        ? "Start this machine again: mk up"
        : "To start it as the whole control plane, and to get the commands for the other machines, run: mk store recover --yes");

    /// <summary>Whether the machine's member is the only one of its store; null if its data cannot be read.</summary>
    public static async Task<bool?> IsAloneAsync(ClusterPaths paths, CancellationToken cancellationToken) =>
        await InspectAsync(paths, cancellationToken) is { } report ? report.OtherPeerUrls.Length == 0 : null;

    /// <exception cref="CommandException">The machine is a worker.</exception>
    public static void RequireMember(ClusterSpec? spec)
    {
        if (spec is { IsWorker: true } worker)
            throw new CommandException(
                $"{worker.RequireMachine().Name} is a worker and has no store; run this command on a machine of the control plane");
    }

    /// <summary>The members, this machine's first. If it does not respond, they are learned from the other machines.</summary>
    public static async Task<IReadOnlyList<StoreEndpoint>> MembersAsync(ClusterPlan plan, ClusterPaths paths, string? user,
        CancellationToken cancellationToken)
    {
        var spec = plan.Spec;
        var own = new StoreEndpoint(spec.Machine!.StoreName, plan.Addresses.Store(1));
        var target = StoreTarget.Of(paths, [own, .. KnownPeers(spec, paths).Select(AtPeer).Where(m => m.Url != own.Url)], user);
        foreach (var member in target.Members)
        {
            if (await TryListAsync(target, member, cancellationToken) is not { } list) continue;
            var others = list.Members.Where(m => m.Name != own.Name && m.ClientURLs.Count > 0).OrderBy(m => m.IsLearner);
            return [own, .. others.Select(m => new StoreEndpoint(m.Name, m.ClientURLs[0]))];
        }

        return [own];
    }

    /// <summary>Keeps a restore or a recovery from starting a second store next to members that are still running.</summary>
    /// <exception cref="CommandException">Another member responds.</exception>
    public static async Task RequireOthersStoppedAsync(LocalCluster cluster, CancellationToken cancellationToken)
    {
        var peers = (await InspectAsync(cluster.Paths, cancellationToken))?.OtherPeerUrls ?? KnownPeers(cluster.Spec, cluster.Paths);
        var others = peers.Select(AtPeer).Where(m => m.Url != cluster.Plan.Addresses.Store(1)).ToList();
        var target = StoreTarget.Of(cluster.Paths, others);
        var answers = await Task.WhenAll(others.Select(member => target.StatusAsync(member, cancellationToken)));
        var running = others.Where((_, i) => answers[i] is not null).Select(m => m.Name).ToList();
        if (running.Count > 0)
            throw new CommandException($"the store is still running on {string.Join(", ", running)}, and this machine would start a "
                + "second one. If the others have a quorum, remove this machine with `mk leave` and join it again. "
                + "To go on from this machine alone, first run `mk down` on the others");
    }

    /// <summary>The revision of the stopped member's data; 0 if that cannot be read.</summary>
    public static async Task<long> RevisionAsync(ClusterPaths paths, CancellationToken cancellationToken) =>
        (await InspectAsync(paths, cancellationToken))?.Revision ?? 0;

    private static async Task<Report?> InspectAsync(ClusterPaths paths, CancellationToken cancellationToken)
    {
        var result = await StoreProgram.CallAsync(["inspect", $"--data-dir={paths.Store(1)}", "--write-out=json"], cancellationToken);
        return result.ExitCode == 0 ? JsonSerializer.Deserialize(result.Output, InspectJson.Default.ReportArray)![0] : null;
    }

    /// <summary>A store that refuses the user refuses the command too, which then reports it.</summary>
    private static async Task<Etcdserverpb.MemberListResponse?> TryListAsync(StoreTarget target, StoreEndpoint member,
        CancellationToken cancellationToken)
    {
        try
        {
            return await target.TryAskAsync(member,
                (calls, options) => new Etcdserverpb.Cluster.ClusterClient(calls).MemberListAsync(new(), options), cancellationToken);
        }
        catch (RpcException)
        {
            return null;
        }
    }

    /// <summary>The peer URLs of the control plane as this machine last knew it, and as it was when this machine joined.</summary>
    private static IEnumerable<string> KnownPeers(ClusterSpec spec, ClusterPaths paths) => ControlPlaneList.Load(paths).Machines
        .Select(machine => $"https://{machine.Address}:{ControlPlaneAddresses.StorePeerPort}")
        .Union((spec.Machine!.InitialCluster ?? "").Split(',', StringSplitOptions.RemoveEmptyEntries).Select(p => p.Split('=', 2)[^1]));

    private static StoreEndpoint AtPeer(string peerUrl) =>
        new(new Uri(peerUrl).Host, $"https://{new Uri(peerUrl).Host}:{ControlPlaneAddresses.StoreClientPort}");

    internal sealed record Report(string[] OtherPeerUrls, long Revision);
}

[JsonSerializable(typeof(MachineStore.Report[]))]
internal sealed partial class InspectJson : JsonSerializerContext;
