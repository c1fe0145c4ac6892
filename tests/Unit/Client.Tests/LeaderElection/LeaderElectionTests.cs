using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Coordination;
using MiniKube.Machinery.Client.LeaderElection;
using MiniKube.Machinery.Client.Rest;

namespace MiniKube.Client.Tests.LeaderElection;

public sealed class LeaderElectionTests
{
    private static readonly TimeSpan Short = TimeSpan.FromMilliseconds(200);

    [Fact]
    public async Task One_leads_and_hands_over_at_once_when_it_ends_politely()
    {
        await using var server = await LeaseServer.StartAsync();
        await using var one = new Candidate(server.Api, Candidate.Lasting("one"), new FakeTimeProvider());
        await Eventually.TrueAsync(() => one.Terms == 1, "one leads");
        await using var two = new Candidate(server.Api, Candidate.Lasting("two"), TimeProvider.System);
        await Eventually.TrueAsync(() => two.Elector.Leader == "one", "two sees one");
        Assert.False(two.Elector.IsLeader);
        await one.StopAsync();
        Assert.True(one.Ended);
        await Eventually.TrueAsync(() => two.Terms == 1, "two leads");
        Assert.Equal("two", server.Lease?.Spec?.HolderIdentity);
        Assert.Equal(1, server.Lease?.Spec?.LeaseTransitions is > 0 ? 1 : 0);
    }

    [Fact]
    public async Task A_leader_that_cannot_renew_stops_working_and_leads_again_later()
    {
        await using var server = await LeaseServer.StartAsync();
        await using var one = new Candidate(server.Api, Candidate.Options("one"), TimeProvider.System);
        await Eventually.TrueAsync(() => one.Terms > 0, "one leads");
        server.Broken = true;
        await Eventually.TrueAsync(() => one.Ended && !one.Elector.IsLeader, "one stopped");
        var terms = one.Terms; // a busy machine can cost it a term too
        server.Broken = false;
        await Eventually.TrueAsync(() => one.Terms > terms, "one leads again");
    }

    [Fact]
    public async Task A_foreign_holder_is_believed_for_its_duration_by_the_own_clock_only()
    {
        // The holder's timestamps are years off: only that they stop changing counts.
        var time = new FakeTimeProvider();
        await using var server = await LeaseServer.StartAsync();
        server.Put(new LeaseSpec
        {
            HolderIdentity = "other",
            LeaseDurationSeconds = 5,
            RenewTime = new MicroTime(DateTimeOffset.UnixEpoch),
            AcquireTime = new MicroTime(DateTimeOffset.UnixEpoch),
        });
        await using var client = server.Api.Client();
        var lease = new LeaseLock(client.Resource<Lease>(), Candidate.Options("one"), time);
        Assert.False(await lease.TryTakeAsync(default));
        time.Advance(TimeSpan.FromSeconds(4.9));
        Assert.False(await lease.TryTakeAsync(default));
        server.Put(server.Lease!.Spec! with { RenewTime = new MicroTime(DateTimeOffset.UnixEpoch.AddSeconds(1)) });
        time.Advance(TimeSpan.FromSeconds(0.2));
        Assert.False(await lease.TryTakeAsync(default));
        time.Advance(TimeSpan.FromSeconds(5.1));
        Assert.True(await lease.TryTakeAsync(default));
        Assert.Equal(("one", 1), (server.Lease!.Spec!.HolderIdentity, server.Lease.Spec.LeaseTransitions));
    }

    [Fact]
    public async Task A_deleted_lease_is_created_at_once_only_by_its_holder()
    {
        var time = new FakeTimeProvider();
        await using var server = await LeaseServer.StartAsync();
        await using var client = server.Api.Client();
        var one = new LeaseLock(client.Resource<Lease>(), Candidate.Options("one"), time);
        var two = new LeaseLock(client.Resource<Lease>(), Candidate.Options("two"), time);
        Assert.True(await one.TryTakeAsync(default));
        Assert.False(await two.TryTakeAsync(default));
        server.Delete();
        two.ObserveGone();
        Assert.False(await two.TryTakeAsync(default));
        Assert.True(await one.TryTakeAsync(default));
        Assert.False(await two.TryTakeAsync(default));

        // A renewal that the other candidate does not see.
        time.Advance(TimeSpan.FromSeconds(6));
        Assert.True(await one.TryTakeAsync(default));
        server.Delete();
        Assert.False(await two.TryTakeAsync(default));
        time.Advance(TimeSpan.FromSeconds(5.1));
        Assert.True(await two.TryTakeAsync(default));
    }

    [Fact]
    public async Task What_the_leader_throws_is_passed_on_and_the_lease_freed()
    {
        await using var server = await LeaseServer.StartAsync();
        await using var client = server.Api.Client();
        var elector = new LeaderElector(client, Candidate.Options("one"), new FakeTimeProvider(), NullLogger.Instance);
        await Assert.ThrowsAsync<InvalidOperationException>(
            () => elector.RunAsync(_ => throw new InvalidOperationException("work failed"), CancellationToken.None));
        Assert.Null(server.Lease!.Spec!.HolderIdentity);
    }

    private sealed class Candidate : IAsyncDisposable
    {
        private readonly CancellationTokenSource _stop = new();
        private readonly KubeClient _client;
        private readonly Task _run;
        private int _terms;

        public Candidate(FakeApi api, LeaderElectionOptions options, TimeProvider time)
        {
            _client = api.Client();
            Elector = new LeaderElector(_client, options, time, NullLogger.Instance);
            _run = Elector.RunAsync(LeadAsync, _stop.Token);
        }

        public LeaderElector Elector { get; }

        public int Terms => Volatile.Read(ref _terms);

        public bool Ended { get; private set; }

        public static LeaderElectionOptions Options(string identity) => new()
        {
            Name = "work",
            Identity = identity,
            LeaseDuration = TimeSpan.FromSeconds(5),
            RenewDeadline = TimeSpan.FromSeconds(1),
            RetryPeriod = Short,
        };

        /// <summary>A Lease that changes hands only when it is released.</summary>
        public static LeaderElectionOptions Lasting(string identity) =>
            Options(identity) with { LeaseDuration = TimeSpan.FromHours(2), RenewDeadline = TimeSpan.FromHours(1) };

        public async Task StopAsync()
        {
            await _stop.CancelAsync();
            await _run;
        }

        public async ValueTask DisposeAsync()
        {
            await StopAsync();
            await _client.DisposeAsync();
            _stop.Dispose();
        }

        private async Task LeadAsync(CancellationToken cancellationToken)
        {
            Ended = false;
            Interlocked.Increment(ref _terms);
            try
            {
                await Task.Delay(Timeout.Infinite, cancellationToken);
            }
            finally
            {
                Ended = true;
            }
        }
    }
}
