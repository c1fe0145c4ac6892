using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;
using MiniKube.ControllerManager.Tests.World;
using MiniKube.ControlPlane.ControllerManager.Controllers.Namespaces;
using MiniKube.ControlPlane.ControllerManager.Controllers.PersistentVolumes;
using MiniKube.ControlPlane.ControllerManager.Controllers.VolumeProtection;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Client.Informers;
using MiniKube.Machinery.Client.Rest;
using MiniKube.Machinery.Controllers;
using MiniKube.Machinery.Hosting.Metrics;

namespace MiniKube.ControllerManager.Tests.Protections;

/// <summary>Cluster-scoped objects whose writes hang do not delay the others. Those named <c>hangs-*</c> are queued first.</summary>
public sealed class HangingWritesTests
{
    private static readonly string[] Names = [.. Enumerable.Range(0, 8).Select(i => $"hangs-{i}"), "other"];
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(2);

    [Fact]
    public Task Namespaces() => OtherIsWrittenAsync(Composed.Namespaces, async (client, name) =>
    {
        await client.Resource<Namespace>().CreateAsync(new Namespace { Metadata = new() { Name = name } }, default);
        await client.Resource<Namespace>().DeleteAsync(null, name, null, default);
    });

    [Theory]
    [InlineData(true, true)]
    [InlineData(true, false)]
    [InlineData(false, true)]
    [InlineData(false, false)]
    public Task Volumes(bool isBinder, bool hasClaim) => OtherIsWrittenAsync(
        c => isBinder ? new PersistentVolumeBinder(c) : new VolumeProtectionController(c),
        (client, name) => client.Resource<PersistentVolume>().CreateAsync(new PersistentVolume
        {
            Metadata = new() { Name = name },
            Spec = new() { ClaimRef = hasClaim ? new() { Namespace = name.Split('-')[0], Name = name } : null },
        }, default));

    private static async Task OtherIsWrittenAsync(Func<ControllerContext, IController> controller, Func<KubeClient, string, Task> create)
    {
        var (api, time, logs) = (new InMemoryApi(), new FakeTimeProvider(), NullLoggerFactory.Instance);
        using var server = new Server(api);
        await using var client = api.Client("test");
        await using var context = new ControllerContext(new InformerFactory(client, logs, time), name => InMemoryApi.Client(name, server),
            new MetricRegistry(), time, logs);
        using var stop = new CancellationTokenSource(Patience);
        foreach (var name in Names) await create(client, name);
        var running = context.RunAsync([new ControllerEntry("test", controller)], stop.Token);

        // The queue adds workers as time passes.
        for (; !server.HasWrittenOther && !stop.IsCancellationRequested; await Task.Yield()) time.Advance(TimeSpan.FromSeconds(1));

        await stop.CancelAsync();
        await running;
        Assert.True(server.HasWrittenOther);
    }

    private sealed class Server(InMemoryApi api) : DelegatingHandler(api)
    {
        private volatile bool _hasWrittenOther;

        public bool HasWrittenOther => _hasWrittenOther;

        protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            var written = request.Method == HttpMethod.Get ? "" : request.RequestUri!.AbsolutePath;
            if (written.Contains("/hangs-", StringComparison.Ordinal)) await Task.Delay(Timeout.InfiniteTimeSpan, cancellationToken);
            if (written.Contains("/other", StringComparison.Ordinal)) _hasWrittenOther = true;
            return await base.SendAsync(request, cancellationToken);
        }
    }
}
