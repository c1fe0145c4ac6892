using Microsoft.Extensions.Time.Testing;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Client.LeaderElection;
using MiniKube.Machinery.Client.Rest;

namespace MiniKube.Client.Tests.Rest;

/// <summary>What a process that lost its Lease may still send.</summary>
public sealed class WriteRightTests
{
    private static readonly TimeSpan Deadline = TimeSpan.FromSeconds(10);

    [Fact]
    public async Task Every_write_needs_the_right_and_reads_do_not()
    {
        var time = new FakeTimeProvider();
        var term = new LeaderTerm("kube-system/work", Deadline, time);
        term.Renew(LeaderTerm.Moment.Now(time));
        await using var api = await FakeApi.StartAsync();
        api.Handler = (http, _) => FakeApi.JsonAsync(http, """{"metadata":{"name":"a"}}""");
        await using var client = api.Client(right: () => term);
        foreach (var write in Writes(client)) await write();
        Assert.Equal(6, api.Requests.Count);

        time.Advance(Deadline);
        foreach (var write in Writes(client))
            Assert.Equal("not sent: lease kube-system/work was last renewed 10s ago",
                (await Assert.ThrowsAsync<WriteRightLostException>(write)).Message);
        Assert.Equal(6, api.Requests.Count);
        Assert.Equal("a", (await client.Resource<Pod>().GetAsync("ns", "a", default)).Name);
    }

    /// <summary>The renewal was sent, then the process was paused, and now it reads the answer.</summary>
    [Fact]
    public void A_renewal_counts_from_when_it_was_sent()
    {
        var time = new FakeTimeProvider();
        var term = new LeaderTerm("kube-system/work", Deadline, time);
        var sent = LeaderTerm.Moment.Now(time);
        time.Advance(TimeSpan.FromSeconds(25));
        term.Renew(sent);
        Assert.Throws<WriteRightLostException>(term.Demand);
    }

    [Fact]
    public void The_right_does_not_outlast_the_machines_sleep()
    {
        var time = new SleepingClock();
        var term = new LeaderTerm("kube-system/work", Deadline, time);
        term.Renew(LeaderTerm.Moment.Now(time));
        term.Demand();
        time.Utc += TimeSpan.FromHours(8);
        Assert.Throws<WriteRightLostException>(term.Demand);
    }

    /// <summary>A write that began while one term lasted is not sent in the next: what it rests on may have changed in between.</summary>
    [Fact]
    public async Task A_retry_does_not_pass_under_a_later_right()
    {
        var (first, second) = (new CountedRight(1), new CountedRight(int.MaxValue));
        var current = first;
        await using var client = KubeClient.FromConfig(
            new ClientConfig { Server = new Uri("http://127.0.0.1:1") },
            new KubeClientOptions { WriteRight = () => Interlocked.Exchange(ref current, second) });
        await Assert.ThrowsAsync<WriteRightLostException>(() => client.Resource<Pod>().DeleteAsync("ns", "a", null, default));
        Assert.Equal(0, second.Asked);
    }

    private static IEnumerable<Func<Task>> Writes(KubeClient client)
    {
        var pods = client.Resource<Pod>();
        var pod = new Pod { Metadata = new ObjectMeta { Namespace = "ns", Name = "a" } };
        yield return () => pods.CreateAsync(pod, default);
        yield return () => pods.UpdateAsync(pod, default);
        yield return () => pods.PatchAsync("ns", "a", PatchKind.Merge, "{}"u8.ToArray(), "status", default);
        yield return () => pods.DeleteAsync("ns", "a", null, default);
        yield return () => pods.DeleteCollectionAsync("ns", null, null, default);
        yield return () => pods.PostSubresourceAsync("ns", "a", "binding", new Binding(), default);
    }

    /// <summary>The monotonic clock stands still while the machine sleeps.</summary>
    private sealed class SleepingClock : TimeProvider
    {
        public DateTimeOffset Utc { get; set; } = DateTimeOffset.UnixEpoch;

        public override DateTimeOffset GetUtcNow() => Utc;

        public override long GetTimestamp() => 0;
    }
}

/// <summary>A right that is lost after it was demanded so many times.</summary>
internal sealed class CountedRight(int times) : IWriteRight
{
    private int _asked;

    public int Asked => _asked;

    public void Demand()
    {
        if (Interlocked.Increment(ref _asked) > times) throw new WriteRightLostException("lost");
    }
}
