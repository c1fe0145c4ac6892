using Microsoft.Extensions.Time.Testing;
using MiniKube.Machinery.Api.Types.Coordination;
using MiniKube.Machinery.Client.LeaderElection;

namespace MiniKube.Client.Tests.LeaderElection;

/// <summary>A leader keeps its Lease on a store whose writes are slow, and its rivals wait that much longer.</summary>
public sealed class SlowRenewalTests
{
    private static readonly LeaderElectionOptions Options = new()
    {
        Name = "work",
        Identity = "one",
        LeaseDuration = TimeSpan.FromSeconds(11),
        RenewDeadline = TimeSpan.FromSeconds(8),
    };

    [Theory]
    [InlineData(0, 11, 8)]
    [InlineData(5, 21, 13)]
    public async Task A_slow_write_extends_the_next_Lease(int writeSeconds, int leaseSeconds, int secondsLeft)
    {
        var time = new FakeTimeProvider();
        await using var server = await LeaseServer.StartAsync();
        server.OnWrite = () => time.Advance(TimeSpan.FromSeconds(writeSeconds));
        await using var client = server.Api.Client();
        var lease = new LeaseLock(client.Resource<Lease>(), Options, time);
        var term = new LeaderTerm("work", Options.RenewDeadline, time);

        Assert.True(await lease.TryTakeAsync(CancellationToken.None));
        Assert.True(await lease.TryTakeAsync(CancellationToken.None));
        term.Renew(lease.Renewed!);

        Assert.Equal(leaseSeconds, server.Lease!.Spec!.LeaseDurationSeconds);
        Assert.Equal(TimeSpan.FromSeconds(secondsLeft), term.Left);
    }
}
