using Grpc.Core;
using MiniKube.ControlPlane.ApiServer.Storage.Etcd;

namespace MiniKube.ApiServer.Tests.Storage.Etcd;

/// <summary>A slow member is waited for, one that hangs is bypassed, and only a store without a leader is down.</summary>
public sealed class StoreCallTests : IAsyncLifetime
{
    /// <summary>More probes than fit into all timeouts of these tests.</summary>
    private const int ManyProbes = 10;

    private static readonly TimeSpan ShortTimeout = TimeSpan.FromMilliseconds(100);

    private readonly ScriptedMember[] _members = [new(), new(), new()];
    private readonly TaskCompletionSource _held = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private StoreConnection? _connection;

    public async ValueTask InitializeAsync() => await Task.WhenAll(_members.Select(member => member.StartAsync()));

    public async ValueTask DisposeAsync()
    {
        _connection?.Dispose();
        foreach (ScriptedMember member in _members)
        {
            await member.DisposeAsync();
        }
        _connection?.Dispose();
    }

    [Fact]
    public async Task A_write_waits_for_a_slow_disk_and_is_sent_once()
    {
        _members[0].Disk = _held.Task;
        StoreClient client = Connect(_members[0]);

        Task<WriteResult> write = PutAsync(client, CancellationToken.None);
        await UntilAsync(() => _members[0].Probes >= ManyProbes || write.IsCompleted);
        _held.SetResult();

        Assert.True((await write).Written);
        Assert.Equal(1, _members[0].Writes);
        Assert.Null(client.Health.Down);
    }

    [Fact]
    public async Task A_second_attempt_does_not_abandon_the_first()
    {
        _members[0].Process = _held.Task;
        _members[1].Disk = new TaskCompletionSource().Task;
        StoreClient client = Connect(_members[0], _members[1]);

        Task<WriteResult> creation = client.CreateAsync("/a", [1], 0, [], _ => throw new InvalidOperationException(), CancellationToken.None);
        await UntilAsync(() => _members[1].Writes > 0 || creation.IsCompleted);
        _held.SetResult();

        Assert.True((await creation).Written);
        Assert.Equal(1, _members[0].Writes);
    }

    [Fact]
    public async Task A_read_tries_every_member()
    {
        _members[0].Process = _held.Task;
        _members[1].Process = _held.Task;
        StoreClient client = Connect(_members);

        Assert.Equal(ScriptedMember.Revision, await client.CurrentRevisionAsync(CancellationToken.None));
        Assert.Equal(_members[2].Address, _connection!.Current.Endpoint);
    }

    [Fact]
    public async Task Without_a_quorum_a_write_is_not_sent_until_a_member_has_a_leader()
    {
        _members[0].Process = _held.Task;
        _members[1].HasLeader = false;
        StoreClient client = Connect(_members[0], _members[1]);
        await Assert.ThrowsAsync<RpcException>(() => client.CurrentRevisionAsync(CancellationToken.None));

        var refusal = await Assert.ThrowsAsync<RpcException>(() => PutAsync(client, CancellationToken.None));

        Assert.Equal(503, StoreErrors.ToStatus(refusal, write: true).Code);
        Assert.Contains("no leader", refusal.Status.Detail, StringComparison.Ordinal);
        Assert.Equal(0, _members.Sum(member => member.Writes));

        _held.SetResult();
        await UntilAsync(() => client.Health.Down is null);
        Assert.Equal(ScriptedMember.Revision, await Connect(_members[0]).CurrentRevisionAsync(CancellationToken.None));
    }

    [Fact]
    public async Task A_pending_write_ends_when_the_quorum_is_lost()
    {
        _members[0].Disk = _held.Task;
        StoreClient client = Connect(_members[0]);
        Task<WriteResult> write = PutAsync(client, CancellationToken.None);
        await UntilAsync(() => _members[0].Writes > 0 && _members[0].Probes > 0);

        _members[0].HasLeader = false;

        await Assert.ThrowsAnyAsync<RpcException>(() => write);
        Assert.Contains("no leader", client.Health.Down, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_write_is_unconfirmed_at_its_deadline_and_the_store_is_not_down()
    {
        _members[0].Disk = _held.Task;
        StoreClient client = Connect(_members[0]);
        using var deadline = new CancellationTokenSource();
        Task<WriteResult> write = PutAsync(client, deadline.Token);
        await UntilAsync(() => _members[0].Writes > 0);

        await deadline.CancelAsync();

        await Assert.ThrowsAsync<UnconfirmedWriteException>(() => write);
        Assert.Null(client.Health.Down);
    }

    private static Task<WriteResult> PutAsync(StoreClient client, CancellationToken cancellationToken) =>
        client.PutAsync("/a", 1, [1], 0, cancellationToken);

    private static async Task UntilAsync(Func<bool> condition)
    {
        using var guard = new CancellationTokenSource(TimeSpan.FromMinutes(2));
        while (!condition())
        {
            await Task.Delay(10, guard.Token);
        }
    }

    private StoreClient Connect(params ScriptedMember[] members)
    {
        var options = new StoreOptions
        {
            Servers = [.. members.Select(member => member.Address)],
            AttemptTimeout = ShortTimeout,
            ReadBudget = ShortTimeout,
            WriteBudget = ShortTimeout,
        };
        _connection?.Dispose();
        _connection = new StoreConnection(options, TimeProvider.System);
        return new StoreClient(_connection, options);
    }
}
