using System.Net;
using MiniKube.Machinery.Hosting.Streams;

namespace MiniKube.Kubelet.Tests;

public sealed class HostLookupsTests
{
    [Fact]
    public async Task Abandoned_lookups_hold_up_only_their_owner()
    {
        var timedOut = new TaskCompletionSource();
        var lookups = new HostLookups(host =>
        {
            Assert.False(Thread.CurrentThread.IsThreadPoolThread);
            if (host == "silent") timedOut.Task.Wait();
            return [timedOut.Task.IsCompleted ? IPAddress.Broadcast : IPAddress.Loopback];
        });
        using var stop = new CancellationTokenSource();
        var abandoned = Enumerable.Range(0, HostLookups.ThreadsPerOwner).Select(_ => lookups.ResolveAsync("silent", "a", stop.Token))
            .ToList();
        await stop.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => Task.WhenAll(abandoned));

        var waiting = lookups.ResolveAsync("registry", "a", default);
        Assert.Equal(IPAddress.Loopback, Assert.Single(await lookups.ResolveAsync("registry", "b", default)));
        timedOut.SetResult();

        Assert.Equal(IPAddress.Broadcast, Assert.Single(await waiting));
    }
}
