using Microsoft.Extensions.Logging.Abstractions;
using MiniKube.Cli.Mk;
using MiniKube.Cli.Mk.StoreAccess;
using MiniKube.ControlPlane.ApiServer.Storage.Etcd;
using MiniKube.Integration.Tests.Parts;
using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Pki;
using MiniKube.Machinery.Cluster.Planning;

namespace MiniKube.Integration.Tests.Store;

/// <summary>A store grows from one member to three and shrinks again, as when machines join and leave. An API server's client is given
/// only the first member.</summary>
public sealed class StoreMembershipTests : IAsyncLifetime
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(5);

    private readonly TemporaryFolder _folder = new();
    private readonly OurMember[] _members;
    private readonly ClusterPaths _paths;

    public StoreMembershipTests()
    {
        _paths = new ClusterPaths(_folder["state"]);
        _paths.CreateFolders();
        new ClusterPki(_paths, TimeProvider.System).Ensure(new ClusterSpec { Nodes = 1 }.Plan.Certificates);
        _members = [.. Enumerable.Range(0, 3).Select(i => new OurMember(_folder[$"m{i}"], "--election-timeout=1500"))];
    }

    public async ValueTask InitializeAsync() => await _members[0].StartAsync();

    public async ValueTask DisposeAsync()
    {
        foreach (var member in _members) await member.DisposeAsync();
        _folder.Dispose();
    }

    [Fact]
    public async Task Members_join_and_leave_without_losing_the_quorum_or_a_client()
    {
        var store = Open(Patience);
        await _members[0].PutUntilDoneAsync("a", "1");
        await RefusesAsync(() => store.RemoveAsync("one", default), "the only voting member");
        await store.AddLearnerAsync("two", _members[1].Peer, default);
        await JoinAsync(store, "two", _members[1]); // replaces the learner that was never started
        await JoinAsync(store, "three", _members[2]);
        Assert.Equal("1", Assert.Single((await _members[2].GetAsync("a")).Kvs).Value.ToStringUtf8());
        await RefusesAsync(() => store.AddLearnerAsync("two", _members[1].Peer, default), "is a voting member already");
        await RefusesAsync(() => store.AddLearnerAsync("two", "http://127.0.0.1:1", default), "has that name");
        await OnlyOneJoinsAtATimeAsync(store);
        await AClientOfOneMemberOutlivesItAsync(store);

        await _members[2].KillAsync();
        await RefusesAsync(() => store.RemoveAsync("two", default), "first start or remove three");
        await RefusesAsync(() => store.AddLearnerAsync("four", "http://127.0.0.1:1", default), "does not respond");
        await store.RemoveAsync("three", default);
        await store.RemoveAsync("three", default);
        await store.HandOverLeadershipAsync("two", default);
        await store.RemoveAsync(_members[0].Peer, default); // the leader, and the only endpoint that was given
        await _members[0].KillAsync();
        await _members[1].PutUntilDoneAsync("a", "2");
        await _members[1].Process.WaitUntilAsync(async () => await store.ListAsync(default) is [{ Name: "two", IsLeader: true }]);
    }

    private StoreMembership Open(TimeSpan timeout) =>
        new([_members[0].Address], _paths, TimeProvider.System) { Timeout = timeout, CatchUpTimeout = timeout };

    private static async Task JoinAsync(StoreMembership store, string name, OurMember member)
    {
        var initialCluster = await store.AddLearnerAsync(name, member.Peer, default);
        // Unlike the start, which waits for a consistent read, the promotion can wait for a member that does not listen yet.
        await Task.WhenAll(store.PromoteAsync(member.Peer, default), member.StartAsync($"--name={name}", $"--data-dir={member.DataFolder}",
            $"--initial-cluster={initialCluster}", $"--initial-advertise-peer-urls={member.Peer}", "--initial-cluster-state=existing"));
    }

    private async Task OnlyOneJoinsAtATimeAsync(StoreMembership store)
    {
        await store.AddLearnerAsync("four", "http://127.0.0.1:1", default);
        await RefusesAsync(() => Open(TimeSpan.Zero).AddLearnerAsync("five", "http://127.0.0.1:2", default),
            "the member at http://127.0.0.1:1 is still joining");
        await store.RemoveAsync("http://127.0.0.1:1", default);
    }

    private async Task AClientOfOneMemberOutlivesItAsync(StoreMembership store)
    {
        var options = new StoreOptions { Servers = [_members[0].Address], DiscoverMembers = true, WriteBudget = Patience };
        using var connection = new StoreConnection(options, TimeProvider.System);
        var discovery = new MemberDiscovery(connection, options, TimeProvider.System, NullLogger.Instance);
        await _members[0].Process.WaitUntilAsync(() => discovery.SyncAsync(default));
        await store.HandOverLeadershipAsync("one", default);
        await _members[0].KillAsync();

        await new StoreClient(connection, options).PutAsync("b", [1], lease: 0, default);
        Assert.NotEqual(_members[0].Address, connection.Current.Endpoint);
        Assert.False((await store.ListAsync(default)).Single(m => m.Name == "one").Responds);
        await _members[0].StartAsync();
        await _members[0].Process.WaitUntilAsync(() => discovery.SyncAsync(default));
        Assert.Equal(_members[0].Address, connection.Current.Endpoint);
    }

    /// <summary>On a busy machine, an election or a late response may be the first reason that is given.</summary>
    private static async Task RefusesAsync(Func<Task> change, string words)
    {
        var reason = "";
        for (var attempt = 0; attempt < 10 && !reason.Contains(words, StringComparison.Ordinal); attempt++)
        {
            await Task.Delay(TimeSpan.FromSeconds(attempt));
            reason = (await Assert.ThrowsAsync<CommandException>(change)).Message;
        }

        Assert.Contains(words, reason, StringComparison.Ordinal);
    }
}
