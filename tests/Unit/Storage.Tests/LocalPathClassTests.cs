using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;
using MiniKube.Addons.Storage;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Api.Types.Storage;
using MiniKube.Machinery.Client.Informers;
using MiniKube.Machinery.Hosting.Loops;

namespace MiniKube.Storage.Tests;

public sealed class LocalPathClassTests
{
    [Fact]
    public async Task The_class_is_created_for_a_claim_that_waits_for_it()
    {
        using var api = new InMemoryApi();
        await using var client = InMemoryApi.Client("test", api);
        using var stop = new CancellationTokenSource();
        var time = new FakeTimeProvider();
        var informers = new InformerFactory(client, NullLoggerFactory.Instance, TimeProvider.System);
        var localPath = new LocalPathClass("mk.dev/local", client, informers.For<PersistentVolumeClaim>(),
            informers.For<StorageClass>().Lister, time, NullLogger.Instance);
        var running = new LoopGroup().Add("informers", informers.RunAsync).Add("class", localPath.RunAsync).RunAsync(stop.Token);

        await client.Resource<PersistentVolumeClaim>().CreateAsync(new PersistentVolumeClaim
        {
            Metadata = new ObjectMeta { Namespace = "default", Name = "data" },
            Spec = new PersistentVolumeClaimSpec { StorageClassName = "local-path" },
        }, default);

        StorageClass? created;
        using var limit = new CancellationTokenSource(TimeSpan.FromMinutes(5));
        while ((created = await client.Resource<StorageClass>().FindAsync(null, "local-path", limit.Token)) is null)
        {
            time.Advance(LocalPathClass.Delay);
            await Task.Delay(10, limit.Token);
        }

        await stop.CancelAsync();
        await running;
        Assert.Equal(("mk.dev/local", "WaitForFirstConsumer"), (created.Provisioner, created.VolumeBindingMode));
    }
}
