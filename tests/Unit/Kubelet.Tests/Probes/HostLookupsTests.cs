using System.Diagnostics.Tracing;
using System.Net;
using MiniKube.Machinery.Hosting.Streams;
using MiniKube.Node.Kubelet.Probes;

namespace MiniKube.Kubelet.Tests.Probes;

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

    [Theory]
    [InlineData("tcp.probe.example")]
    [InlineData("http.probe.example")]
    public async Task The_host_of_a_probe_is_resolved_outside_the_thread_pool(string host)
    {
        using var lookup = new LookupListener(host);
        using var stop = new CancellationTokenSource(TimeSpan.FromMinutes(1));
        using var http = new HttpProber();
        var target = new ProbeTarget(Samples.Pod(), Samples.Container("main"), "id", "127.0.0.1");
        var (port, timeout) = (new IntOrString(9), Timeout.InfiniteTimeSpan);

        Task probe = Task.Run(() => host.StartsWith("tcp", StringComparison.Ordinal)
            ? new TcpProber().ProbeAsync(target, new Probe { TcpSocket = new() { Host = host, Port = port } }, timeout, stop.Token)
            : http.ProbeAsync(target, new Probe { HttpGet = new() { Host = host, Port = port } }, timeout, stop.Token));

        Assert.False(await lookup.IsOnThreadPool.Task.WaitAsync(stop.Token));
        await stop.CancelAsync();
        await probe.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
    }

    private sealed class LookupListener(string host) : EventListener
    {
        public TaskCompletionSource<bool> IsOnThreadPool { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        protected override void OnEventSourceCreated(System.Diagnostics.Tracing.EventSource eventSource)
        {
            if (eventSource.Name == "System.Net.NameResolution") EnableEvents(eventSource, EventLevel.Informational);
        }

        protected override void OnEventWritten(EventWrittenEventArgs eventData)
        {
            if (eventData.Payload?.Contains(host) == true) IsOnThreadPool.TrySetResult(Thread.CurrentThread.IsThreadPoolThread);
        }
    }
}
