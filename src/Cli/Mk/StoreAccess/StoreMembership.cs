using Etcdserverpb;
using Grpc.Core;
using MiniKube.Machinery.Cluster;
using ClusterClient = Etcdserverpb.Cluster.ClusterClient;

namespace MiniKube.Cli.Mk.StoreAccess;

/// <summary>
/// Changes the members of a store, with the certificates of a state folder. Every change can be repeated, and waits through elections.
/// All methods throw a <see cref="CommandException"/> that gives the reason. Not thread-safe.
/// </summary>
/// <param name="endpoints">Client URLs of one or more members. The others are learned from these.</param>
public sealed class StoreMembership(IEnumerable<string> endpoints, ClusterPaths paths, TimeProvider time)
{
    private static readonly TimeSpan RetryInterval = TimeSpan.FromMilliseconds(200);

    private readonly MemberSurvey _survey = new(StoreTarget.Of(paths, [.. endpoints.Select(url => new StoreEndpoint(url, url))]));

    /// <summary>How long a change waits for a leader, for another change, or for a slow disk.</summary>
    public TimeSpan Timeout { get; init; } = TimeSpan.FromMinutes(1);

    /// <summary>How long a learner may take to start and catch up.</summary>
    public TimeSpan CatchUpTimeout { get; init; } = TimeSpan.FromMinutes(3);

    /// <summary>Also works without a quorum. The list is then that of one member, and none is the leader.</summary>
    public async Task<IReadOnlyList<StoreMemberState>> ListAsync(CancellationToken cancellationToken) =>
        await _survey.ReadAsync(cancellationToken)
        ?? throw new CommandException($"no member of the store responds at {_survey.Endpoints}");

    /// <summary>Adds a learner, which must then be started with an empty data folder and <c>--initial-cluster-state=existing</c>.
    /// A learner that has this peer URL already is replaced.</summary>
    /// <returns>The value of its <c>--initial-cluster</c>.</returns>
    public async Task<string> AddLearnerAsync(string name, string peerUrl, CancellationToken cancellationToken)
    {
        var initialCluster = "";
        await RetryAsync($"cannot add {name} to the store", Timeout, async (members, leader) =>
        {
            var others = members.Where(m => m.PeerUrl != peerUrl).ToList();
            var leftover = members.FirstOrDefault(m => m.PeerUrl == peerUrl);
            if (RefusalToAdd(name, leftover, others) is { } refusal)
                throw new CommandException($"cannot add {name} to the store: {refusal}");
            if (others.Find(m => m.IsLearner) is { } other)
                return $"{other} is still joining, and only one member can join at a time; if its join was given up, remove it with "
                    + $"`mk store members remove {Numbers.Hex(other.Id)}`";
            if (leftover is not null) await RemoveAsync(leftover, leader, cancellationToken);
            var request = new MemberAddRequest { IsLearner = true, PeerURLs = { peerUrl } };
            await CallAsync(leader, (store, options) => new ClusterClient(store.Calls).MemberAddAsync(request, options), cancellationToken);
            initialCluster = string.Join(',', others.Select(m => $"{m.Name}={m.PeerUrl}").Append($"{name}={peerUrl}"));
            return null;
        }, cancellationToken);
        return initialCluster;
    }

    /// <summary>Waits until a learner has caught up, and returns when it serves as a voting member.</summary>
    public Task PromoteAsync(string peerUrl, CancellationToken cancellationToken) =>
        RetryAsync($"cannot promote the store member at {peerUrl}", CatchUpTimeout, async (members, leader) =>
        {
            var member = members.FirstOrDefault(m => m.PeerUrl == peerUrl)
                ?? throw new CommandException($"the store has no member at {peerUrl}");
            if (!member.Responds) return "it does not respond; it must be running, and the members must reach each other's ports";
            if (!member.IsLearner) return null;
            var request = new MemberPromoteRequest { ID = member.Id };
            await CallAsync(leader, (store, options) => new ClusterClient(store.Calls).MemberPromoteAsync(request, options),
                cancellationToken);
            return "it has not learned of its promotion";
        }, cancellationToken);

    /// <summary>Removes a member, unless the rest would have no quorum. Does nothing if there is no such member.</summary>
    /// <param name="member">Its name or peer URL. A member that has never started has no name.</param>
    public Task RemoveAsync(string member, CancellationToken cancellationToken) =>
        RetryAsync($"cannot remove {member} from the store", Timeout, async (members, leader) =>
        {
            if (members.FirstOrDefault(m => m.Is(member)) is not { } leaving) return null;
            if (RefusalToRemove(members, leaving) is { } refusal)
                throw new CommandException($"cannot remove {member} from the store: {refusal}");
            if (leaving.IsLeader) return await MoveLeaderAsync(leader, Successor(members)!, cancellationToken);
            await RemoveAsync(leaving, leader, cancellationToken);
            return null;
        }, cancellationToken);

    /// <summary>Gives a member another peer URL.</summary>
    internal Task MoveAsync(string name, string peerUrl, CancellationToken cancellationToken) =>
        RetryAsync($"cannot change the address of {name}", Timeout, async (members, leader) =>
        {
            if (members.FirstOrDefault(m => m.Name == name) is not { } member) return "the store has no such member";
            var request = new MemberUpdateRequest { ID = member.Id, PeerURLs = { peerUrl } };
            await CallAsync(leader, (store, options) => new ClusterClient(store.Calls).MemberUpdateAsync(request, options),
                cancellationToken);
            return null;
        }, cancellationToken);

    /// <summary>Has another member take over if this one leads. Does nothing if no other voting member responds.</summary>
    public Task HandOverLeadershipAsync(string name, CancellationToken cancellationToken) =>
        RetryAsync($"cannot move the leadership of the store away from {name}", Timeout, async (members, leader) =>
            leader.Is(name) && Successor(members) is { } next ? await MoveLeaderAsync(leader, next, cancellationToken) : null,
            cancellationToken);

    /// <summary>Why the store could not go on without a member, once it has been removed; null if it could.</summary>
    public static string? RefusalToRemove(IReadOnlyList<StoreMemberState> members, StoreMemberState leaving)
    {
        if (leaving.IsLearner) return null;
        var rest = members.Where(m => !m.IsLearner && m.Id != leaving.Id).ToList();
        if (rest.Count == 0) return "it is the only voting member";
        var silent = rest.FindAll(m => !m.Responds);
        return silent.Count * 2 < rest.Count ? null
            : $"only {rest.Count - silent.Count} of the {rest.Count} remaining members would respond, which is not a quorum; "
                + $"first start or remove {string.Join(", ", silent)}";
    }

    private static string? RefusalToAdd(string name, StoreMemberState? leftover, List<StoreMemberState> others)
    {
        if (leftover is { IsLearner: false }) return $"{leftover} is a voting member already; remove it first";
        if (others.Find(m => m.Name == name) is { } namesake) return $"the member at {namesake.PeerUrl} has that name";
        return others.Find(m => m is { IsLearner: false, Responds: false }) is { } silent
            ? $"{silent} does not respond; first start or remove it"
            : null;
    }

    private static StoreMemberState? Successor(IReadOnlyList<StoreMemberState> members) =>
        members.FirstOrDefault(m => m is { IsLeader: false, IsLearner: false, Responds: true });

    private Task RemoveAsync(StoreMemberState member, StoreMemberState leader, CancellationToken cancellationToken) =>
        CallAsync(leader, (store, options) => new ClusterClient(store.Calls).MemberRemoveAsync(new() { ID = member.Id }, options),
            cancellationToken);

    private async Task<string> MoveLeaderAsync(StoreMemberState leader, StoreMemberState next, CancellationToken cancellationToken)
    {
        await CallAsync(leader, (store, options) => store.Maintenance.MoveLeaderAsync(new() { TargetID = next.Id }, options),
            cancellationToken);
        return $"{next} has not taken over as the leader";
    }

    private async Task CallAsync<T>(StoreMemberState member, Func<StoreSession, CallOptions, AsyncUnaryCall<T>> call,
        CancellationToken cancellationToken)
    {
        using var store = await _survey.Target.OpenAsync(new StoreEndpoint(member.Name, member.ClientUrl!), cancellationToken);
        await call(store, new CallOptions(deadline: DateTime.UtcNow + Timeout, cancellationToken: cancellationToken));
    }

    /// <param name="attempt">Gets the current members and their leader. Returns null when it is done, or else what it waits for.</param>
    private async Task RetryAsync(string failure, TimeSpan timeout,
        Func<IReadOnlyList<StoreMemberState>, StoreMemberState, Task<string?>> attempt, CancellationToken cancellationToken)
    {
        for (var begin = time.GetTimestamp(); ; await Task.Delay(RetryInterval, time, cancellationToken))
        {
            string? obstacle;
            try
            {
                var members = await _survey.ReadAsync(cancellationToken);
                obstacle = members is null ? $"no member responds at {_survey.Endpoints}"
                    : members.FirstOrDefault(m => m.IsLeader) is { } leader ? await attempt(members, leader)
                    : NoLeader(members);
            }
            catch (RpcException e)
            {
                cancellationToken.ThrowIfCancellationRequested();
                if (e.StatusCode is StatusCode.InvalidArgument or StatusCode.PermissionDenied or StatusCode.Unauthenticated)
                    throw new CommandException($"{failure}: {e.Status.Detail}");
                obstacle = e.Status.Detail;
            }

            if (obstacle is null) return;
            if (time.GetElapsedTime(begin) > timeout) throw new CommandException($"{failure}: {obstacle}");
        }
    }

    private static string NoLeader(IReadOnlyList<StoreMemberState> members) =>
        members.Where(m => m is { IsLearner: false, Responds: false }).ToList() is { Count: > 0 } silent
            ? $"the store has no quorum without {string.Join(", ", silent)}; if they are lost for good, run `mk store recover --yes` on a survivor"
            : "the store has no leader";
}
