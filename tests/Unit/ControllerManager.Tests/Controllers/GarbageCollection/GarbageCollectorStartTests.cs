using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;
using MiniKube.ControllerManager.Tests.World;
using MiniKube.ControlPlane.ControllerManager.Controllers.GarbageCollection;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.ApiRegistration;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Client.Informers;
using MiniKube.Machinery.Controllers;
using MiniKube.Machinery.Controllers.Ownership;
using MiniKube.Machinery.Hosting.Metrics;

namespace MiniKube.ControllerManager.Tests.Controllers.GarbageCollection;

public sealed class GarbageCollectorStartTests
{
    private readonly InMemoryApi _api = new();
    private readonly FakeTimeProvider _time = new();

    [Fact]
    public async Task AResourceThatCannotBeListedDelaysTheOthersForHalfAMinute()
    {
        _api.Unlistable = "secrets";
        await CreateDependentAsync("left", "ConfigMap");
        var began = _time.GetUtcNow();
        await CollectAsync(() => UntilLeftAsync(0, step: TimeSpan.FromSeconds(1)));
        Assert.InRange(_time.GetUtcNow() - began, TimeSpan.FromSeconds(30), TimeSpan.MaxValue);
    }

    [Fact]
    public async Task AnOwnerThatWasDeletedBeforeItsKindWasDiscoveredIsLookedForAtOnce()
    {
        _api.Undiscovered = "secrets";
        await CreateDependentAsync("a", "Secret");
        await CreateDependentAsync("b", "ConfigMap");
        await CollectAsync(async () =>
        {
            await UntilLeftAsync(1, step: TimeSpan.Zero);
            _api.Undiscovered = null;
            await using var client = _api.Client("test");
            await client.Resource<APIService>().CreateAsync(new() { Metadata = new() { Name = "v1.example.com" } }, default);

            // All steps together are shorter than the minute after which every unseen owner is looked for.
            await UntilLeftAsync(0, step: TimeSpan.FromMilliseconds(2));
        });
    }

    [Fact]
    public async Task ADependentOfANewKindIsOrphaned()
    {
        _api.Undiscovered = "secrets";
        await using var client = _api.Client("test");
        var metadata = new ObjectMeta { Namespace = "default", Name = "a" };
        var owner = await client.Resource<ConfigMap>().CreateAsync(new() { Metadata = metadata with { Finalizers = ["orphan"] } }, default);
        await CreateDependentAsync("marker", "ConfigMap");
        await CollectAsync(async () =>
        {
            await UntilLeftAsync(1, step: TimeSpan.Zero);
            _api.Undiscovered = null;
            var absent = new OwnerReference { ApiVersion = "v1", Kind = "Node", Name = "absent", Uid = "absent" };
            await client.Resource<APIService>().CreateAsync(new() { Metadata = new() { Name = "a", OwnerReferences = [absent] } }, default);
            await _api.UntilAsync(() => _api.All("apiservices").Count == 0, "the collector has seen the definition");

            await client.Resource<Secret>().CreateAsync(
                new() { Metadata = metadata with { OwnerReferences = [ControllerReference.To(owner)] } }, default);
            await client.Resource<ConfigMap>().DeleteAsync("default", "a", null, default);
            await UntilLeftAsync(0, step: TimeSpan.FromMilliseconds(2));
        });
        Assert.Empty((await client.Resource<Secret>().GetAsync("default", "a", default)).Metadata!.OwnerReferences ?? []);
    }

    private async Task CreateDependentAsync(string name, string ownerKind)
    {
        var owner = new OwnerReference { ApiVersion = "v1", Kind = ownerKind, Name = "gone", Uid = $"owner-of-{name}" };
        await using var client = _api.Client("test");
        await client.Resource<ConfigMap>().CreateAsync(
            new ConfigMap { Metadata = new ObjectMeta { Namespace = "default", Name = name, OwnerReferences = [owner] } }, default);
    }

    private async Task CollectAsync(Func<Task> meanwhile)
    {
        await using var informerClient = _api.Client("informers");
        var informers = new InformerFactory(informerClient, NullLoggerFactory.Instance, _time);
        await using var context = new ControllerContext(informers, _api.Client, new MetricRegistry(), _time, NullLoggerFactory.Instance);
        using var stop = new CancellationTokenSource();
        var running = context.RunAsync([new ControllerEntry("garbage-collector", Composed.Collector)], stop.Token);
        try
        {
            await meanwhile();
        }
        finally
        {
            await stop.CancelAsync();
            await running;
        }
    }

    private async Task UntilLeftAsync(int dependents, TimeSpan step)
    {
        for (var i = 0; i < 25_000 && _api.All("configmaps").Count > dependents; i++)
        {
            _time.Advance(step);
            await Task.Delay(1);
        }

        Assert.Equal(dependents, _api.All("configmaps").Count);
    }
}
