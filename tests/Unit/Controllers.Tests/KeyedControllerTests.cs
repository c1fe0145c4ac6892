using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Client.Informers;
using MiniKube.Machinery.Client.WorkQueues;
using MiniKube.Machinery.Controllers;
using MiniKube.Machinery.Hosting.Metrics;

namespace MiniKube.Controllers.Tests;

public sealed class KeyedControllerTests
{
    [Fact]
    public async Task The_timer_of_a_deleted_object_is_dropped()
    {
        var (api, time) = (new InMemoryApi(), new FakeTimeProvider());
        var informers = new InformerFactory(api.Client("informers"), NullLoggerFactory.Instance, TimeProvider.System);
        await using var context = new ControllerContext(informers, api.Client, new MetricRegistry(), time, NullLoggerFactory.Instance);
        var (queue, secrets) = (new SecretController(context).Keys, context.ClientFor("test").Resource<Secret>());
        using var stop = new CancellationTokenSource();
        var running = informers.RunAsync(stop.Token);
        await secrets.CreateAsync(new Secret { Metadata = new() { Namespace = "default", Name = "a" } }, default);
        var key = await queue.GetAsync(default);
        queue.AddAfter(key, TimeSpan.FromHours(1));
        queue.Done(key);

        await secrets.DeleteAsync("default", "a", null, default);
        queue.Done(await queue.GetAsync(default));
        await stop.CancelAsync();
        await running;

        time.Advance(TimeSpan.FromHours(2));
        Assert.Equal(0, queue.Count);
    }

    [Fact]
    public async Task A_key_with_many_prefixes_is_queued()
    {
        var api = new InMemoryApi();
        var informers = new InformerFactory(api.Client("informers"), NullLoggerFactory.Instance, TimeProvider.System);
        await using var context =
            new ControllerContext(informers, api.Client, new MetricRegistry(), TimeProvider.System, NullLoggerFactory.Instance);
        var queue = new SecretController(context).Keys;

        queue.Add(string.Concat(Enumerable.Repeat("Pod/", 250_000)));

        Assert.Equal(1, queue.Count);
    }

    private sealed class SecretController : KeyedController
    {
        public SecretController(ControllerContext context)
            : base(context, "secret-controller") => EnqueueOnChange(Watch<Secret>());

        public WorkQueue<string> Keys => Queue;

        protected override Task ReconcileAsync(string key, CancellationToken cancellationToken) => Task.CompletedTask;
    }
}
