using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;
using MiniKube.ControllerManager.Tests.World;
using MiniKube.ControlPlane.ControllerManager.Controllers.GarbageCollection;
using MiniKube.ControlPlane.ControllerManager.Controllers.Jobs;
using MiniKube.ControlPlane.ControllerManager.Controllers.Namespaces;
using MiniKube.ControlPlane.ControllerManager.Controllers.VolumeProtection;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Batch;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Client.Informers;
using MiniKube.Machinery.Client.Rest;
using MiniKube.Machinery.Controllers;
using MiniKube.Machinery.Controllers.Ownership;
using MiniKube.Machinery.Hosting.Metrics;
using static MiniKube.ControllerManager.Tests.Scenario;

namespace MiniKube.ControllerManager.Tests.Controllers;

/// <summary>The removal of a finalizer is repeated although a webhook has undone it, so that there was no event.</summary>
public sealed class KeptFinalizerTests
{
    private static readonly ObjectMeta Kept = new() { Namespace = "default", Name = "kept" };

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public Task Pods(bool hasJob) => IsRepeatedAsync(Composed.Jobs, async client =>
    {
        var spec = new JobSpec { Completions = 1, Selector = new() { MatchLabels = App }, Template = Template("v1") };
        var job = new Job { Metadata = Kept with { Name = "job" }, Spec = spec };
        OwnerReference[] owners = hasJob ? [ControllerReference.To(await client.Resource<Job>().CreateAsync(job, default))] : [];
        var metadata = Kept with { Labels = App, Finalizers = [JobPods.TrackingFinalizer], OwnerReferences = owners };
        await client.Resource<Pod>().CreateAsync(WholePod("kept", ready: false, phase: "Succeeded") with { Metadata = metadata }, default);
    });

    [Fact]
    public Task Claims() => IsRepeatedAsync(c => new ClaimProtectionController(c), async client =>
    {
        var claims = client.Resource<PersistentVolumeClaim>();
        await claims.CreateAsync(new() { Metadata = Kept with { Finalizers = [ProtectionFinalizers.Claim] } }, default);
        await claims.DeleteAsync("default", "kept", null, default);
    });

    [Fact]
    public Task Volumes() => IsRepeatedAsync(c => new VolumeProtectionController(c), async client =>
    {
        var volumes = client.Resource<PersistentVolume>();
        await volumes.CreateAsync(new() { Metadata = new() { Name = "kept", Finalizers = [ProtectionFinalizers.Volume] } }, default);
        await volumes.DeleteAsync(null, "kept", null, default);
    });

    [Fact]
    public Task Namespaces() => IsRepeatedAsync(Composed.Namespaces, async client =>
    {
        var kept = new Namespace { Metadata = new() { Name = "kept", Finalizers = ["a/b"] }, Spec = new() { Finalizers = ["kubernetes"] } };
        await client.Resource<Namespace>().CreateAsync(kept, default);
        await client.Resource<Namespace>().DeleteAsync(null, "kept", null, default);
    });

    [Theory]
    [InlineData("orphan")]
    [InlineData("foregroundDeletion")]
    public Task Owners(string finalizer) => IsRepeatedAsync(Composed.Collector, async client =>
    {
        await client.Resource<ConfigMap>().CreateAsync(new() { Metadata = Kept with { Finalizers = [finalizer] } }, default);
        await client.Resource<ConfigMap>().DeleteAsync("default", "kept", null, default);
    });

    private static async Task IsRepeatedAsync(Func<ControllerContext, IController> controller, Func<KubeClient, Task> create)
    {
        var (api, time, logs) = (new InMemoryApi(), new FakeTimeProvider(Now), NullLoggerFactory.Instance);
        using var webhook = new UndoingWebhook(api);
        await using var client = api.Client("test");
        await using var context = new ControllerContext(new InformerFactory(client, logs, TimeProvider.System),
            name => InMemoryApi.Client(name, webhook), new MetricRegistry(), time, logs);
        using var stop = new CancellationTokenSource(TimeSpan.FromMinutes(2));
        await create(client);
        var running = context.RunAsync([new ControllerEntry("test", controller)], stop.Token);

        for (; !webhook.HasSeenMany && !stop.IsCancellationRequested; await Task.Yield()) time.Advance(TimeSpan.FromSeconds(1));

        await stop.CancelAsync();
        await running;
        Assert.True(webhook.HasSeenMany);
    }

    /// <summary>Answers the writes of the object with its stored state.</summary>
    private sealed class UndoingWebhook(InMemoryApi api) : DelegatingHandler(api)
    {
        private int _writes;

        public bool HasSeenMany => Volatile.Read(ref _writes) >= 10;

        protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            if (request.Method != HttpMethod.Get && request.RequestUri!.Segments[^1] is "kept" or "finalize")
            {
                Interlocked.Increment(ref _writes);
                request.Method = HttpMethod.Get;
                request.RequestUri = new Uri(request.RequestUri.AbsoluteUri.Replace("/finalize", "", StringComparison.Ordinal));
            }

            return base.SendAsync(request, cancellationToken);
        }
    }
}
