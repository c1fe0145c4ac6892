using Etcdserverpb;
using Grpc.Core;
using MiniKube.Cli.Mk.StoreAccess;
using MiniKube.Machinery.Api.Meta.Validation;
using MiniKube.Machinery.Cluster.Joining;
using MiniKube.Machinery.Cluster.Model;
using MiniKube.Machinery.Cluster.Observation.Machines;
using MiniKube.Machinery.Cluster.Planning;
using MiniKube.Machinery.Cluster.Processes;
using MiniKube.Machinery.Cluster.Status;
using ClusterClient = Etcdserverpb.Cluster.ClusterClient;

namespace MiniKube.Cli.Mk.Doctor;

/// <summary>The members of the store, as one of them knows them.</summary>
/// <param name="Machines">A learner is not yet of the control plane.</param>
/// <param name="IsCurrent">Whether that member has a leader. Otherwise it may have missed changes.</param>
internal sealed record StoreMembers(IReadOnlyList<KnownMachine> Machines, bool IsCurrent)
{
    /// <summary>Corrects what the Nodes say about a machine. They differ from the store during a join, and after a recovery.</summary>
    /// <param name="joined">The addresses of the machines that are recorded as the control plane.</param>
    public MachineStatus Correct(MachineStatus machine, IReadOnlyCollection<string> joined)
    {
        if (Machines.Any(m => m.Address == machine.Machine.Address || m.Name == machine.Name))
            return machine with { IsJoining = machine.IsJoining || !joined.Contains(machine.Machine.Address) };
        return IsCurrent && machine is { Machine.IsControlPlane: true, IsJoining: false }
            ? machine with { IsRemoved = true, Processes = [.. machine.Processes.Where(p => p.Process.Kind != ProcessKind.Store)] }
            : machine;
    }
}

/// <summary>Surveys the machines, and finds out which of them belong to the cluster. It asks the control plane directly, because the
/// processes of this machine may be down, or have the data of a store that has been replaced.</summary>
/// <param name="cluster">A machine.</param>
internal sealed class MembershipReader(LocalCluster cluster, TimeProvider time)
{
    private const string StorePrefix = "store-";
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(5);

    public async Task<MachineSurvey> SurveyAsync(TimeSpan sample, CancellationToken cancellationToken)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(Limit);
        var inquiry = new ControlPlaneInquiry(cluster);
        var reading = ReadMembersAsync(cluster.Spec.Machine!.IsControlPlane ? inquiry.ReadAddresses() : [], limit.Token);
        var refusal = inquiry.IsLockedOutAsync(cancellationToken);
        async Task<IReadOnlyList<KnownMachine>> MachinesAsync() => cluster.Spec.IsWorker ? ControlPlane() : (await reading)?.Machines ?? [];
        var survey = await new SurveyReader(cluster, time).ReadAsync(sample, MachinesAsync(), cancellationToken);
        var (members, isLockedOut, joined) = (await reading, await refusal, inquiry.ReadAddresses());
        return survey with
        {
            Machines = [.. survey.Machines.Select(m => members?.Correct(m, joined) ?? m)
                .Select(m => isLockedOut && m is { IsLocal: true, IsJoining: false } ? m with { IsRemoved = true } : m)],
        };
    }

    /// <summary>A worker may not ask the store. Its balancer's list also has the members whose Node was deleted.</summary>
    private List<KnownMachine> ControlPlane() =>
        [.. ControlPlaneList.Load(cluster.Paths).Machines.Select(m => new KnownMachine(m.Name, m.Address, IsControlPlane: true))];

    /// <summary>The member with the highest revision decides: a recovery or a restore raises it far above that of the old store.</summary>
    private async Task<StoreMembers?> ReadMembersAsync(IEnumerable<string> addresses, CancellationToken limit)
    {
        var answers = await Task.WhenAll(addresses.Select(address => AskMemberAsync(address, limit)));
        return answers.OfType<Answer>().MaxBy(a => (a.Status.Header.Revision, a.Status.RaftAppliedIndex)) is { } best
            ? new StoreMembers([.. best.List.Members.Select(MachineOf)], best.Status.Leader != 0 && best.List.Members.Count > 0)
            : null;
    }

    private async Task<Answer?> AskMemberAsync(string address, CancellationToken limit)
    {
        try
        {
            var member = new StoreEndpoint(address, $"https://{address}:{ControlPlaneAddresses.StoreClientPort}");
            using var store = await StoreTarget.Of(cluster.Paths, [member]).OpenAsync(member, limit);
            return new Answer(await store.Maintenance.StatusAsync(new(), cancellationToken: limit),
                await new ClusterClient(store.Calls).MemberListAsync(new(), cancellationToken: limit));
        }
        catch (Exception e) when (e is RpcException || ObjectReader.IsFailure(e))
        {
            return null;
        }
    }

    /// <summary>A member that has never started has no name. <c>mk leave</c> takes its address instead.</summary>
    private static KnownMachine MachineOf(Member member)
    {
        var address = new Uri(member.PeerURLs[0]).Host;
        var hasName = member.Name.StartsWith(StorePrefix, StringComparison.Ordinal) && NameRules.Dns1123Subdomain(member.Name) is null;
        return new KnownMachine(hasName ? member.Name[StorePrefix.Length..] : address, address, !member.IsLearner);
    }

    private sealed record Answer(StatusResponse Status, MemberListResponse List);
}
