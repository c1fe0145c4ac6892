using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Types.Coordination;
using MiniKube.Machinery.Client.LeaderElection;
using MiniKube.Machinery.Client.Rest;

namespace MiniKube.Client.Tests.LeaderElection;

public sealed class LoneLeaderTests : IAsyncLifetime
{
    private readonly FakeTimeProvider _time = new();
    private LeaseServer _server = null!;
    private KubeClient _client = null!;
    private LeaseLock _leader = null!;

    private (string? Holder, int? Seconds) Stored => (_server.Lease!.Spec!.HolderIdentity, _server.Lease.Spec.LeaseDurationSeconds);

    public async ValueTask InitializeAsync()
    {
        _server = await LeaseServer.StartAsync();
        _client = _server.Api.Client();
        _leader = Candidate("one");
        Assert.True(await _leader.TryTakeAsync(default) && await _leader.TryTakeAsync(default));
    }

    public async ValueTask DisposeAsync()
    {
        await _client.DisposeAsync();
        await _server.DisposeAsync();
    }

    [Fact]
    public async Task A_lone_leader_only_reads_until_half_of_its_long_lease_has_passed()
    {
        var written = _server.Lease;
        Assert.Equal(("one", 600), Stored);

        Assert.True(await TakeAfterAsync(_leader, 299));
        Assert.Same(written, _server.Lease);
        Assert.Equal(TimeSpan.Zero, _leader.Renewed!.Age(_time));

        Assert.True(await TakeAfterAsync(_leader, 1));
        Assert.NotSame(written, _server.Lease);
    }

    [Fact]
    public async Task A_rival_makes_the_leader_write_its_renewals_again()
    {
        var rival = Candidate("two");
        for (var round = 0; round < 3; round++)
        {
            Assert.False(await TakeAfterAsync(rival, 5));
            Assert.True(await TakeAfterAsync(_leader, 5));
            Assert.Equal(("one", 15), Stored);
        }
    }

    [Fact]
    public async Task A_rival_takes_over_the_usual_duration_after_it_has_shortened_the_lease()
    {
        var rival = Candidate("two");
        rival.Observe(_server.Lease!);
        Assert.False(await TakeAfterAsync(rival, 100));
        Assert.False(await TakeAfterAsync(rival, 14.9));
        Assert.True(await TakeAfterAsync(rival, 0.1));
        Assert.False(await _leader.TryTakeAsync(default));
    }

    [Theory]
    [InlineData(true, 15)]
    [InlineData(false, 600)]
    public async Task A_successor_is_alone_only_if_it_never_saw_the_other_candidate_alive(bool renews, int seconds)
    {
        var (successor, usual) = (Candidate("two"), _server.Lease!.Spec! with { LeaseDurationSeconds = 15 });
        _server.Put(usual);
        Assert.False(await TakeAfterAsync(successor, 1));
        if (renews) _server.Put(usual with { RenewTime = _time.GetUtcNow() });
        Assert.False(await TakeAfterAsync(successor, 1));

        Assert.True(await TakeAfterAsync(successor, 15));
        Assert.Equal(("two", seconds), Stored);
    }

    [Fact]
    public async Task A_read_that_the_store_has_not_confirmed_is_no_renewal()
    {
        _server.IsStale = true;
        await Assert.ThrowsAsync<StatusException>(() => TakeAfterAsync(_leader, 2));
        Assert.Equal(TimeSpan.FromSeconds(2), _leader.Renewed!.Age(_time));
    }

    [Fact]
    public async Task A_waiting_candidate_shortens_a_lease_that_it_sees_in_its_watch()
    {
        var lone = _server.Lease!;
        _server.Put(lone.Spec);
        using var stop = new CancellationTokenSource();
        var options = new LeaderElectionOptions { Name = "work", Identity = "two", RetryPeriod = TimeSpan.FromMilliseconds(20) };
        var rival = new LeaderElector(_client, options, TimeProvider.System, NullLogger.Instance);
        var waiting = rival.RunAsync(_ => Task.CompletedTask, stop.Token);
        await Eventually.TrueAsync(() => rival.Leader == "one", "two sees one");

        _server.Put(lone.Spec, lone.Metadata!.Annotations);

        await Eventually.TrueAsync(() => Stored.Seconds == 15, "the lease is shortened");
        await stop.CancelAsync();
        await waiting;
    }

    private LeaseLock Candidate(string identity) =>
        new(_client.Resource<Lease>(), new() { Name = "work", Identity = identity, LoneLeaseDuration = TimeSpan.FromMinutes(10) }, _time);

    private Task<bool> TakeAfterAsync(LeaseLock candidate, double seconds)
    {
        _time.Advance(TimeSpan.FromSeconds(seconds));
        return candidate.TryTakeAsync(default);
    }
}
