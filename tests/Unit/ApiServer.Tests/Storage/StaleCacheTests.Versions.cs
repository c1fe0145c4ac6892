using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.ControlPlane.ApiServer.Storage.Cache;
using MiniKube.Machinery.Api.Selectors;
using Mvccpb;

namespace MiniKube.ApiServer.Tests.Storage;

public sealed partial class StaleCacheTests
{
    [Fact]
    public async Task The_feed_leaves_the_conversion_of_custom_resources_to_their_readers()
    {
        int conversions = 0;
        ResourceDescriptor custom = StoredObjects.ConfigMaps with
        {
            Type = StoredObjects.ConfigMaps.Type with { LazySchema = new(StoredObjects.ConfigMaps.Schema) },
            StoredAs = new StoredForm("configmaps", obj => obj, obj =>
            {
                obj["conversion"] = ++conversions;
                return obj;
            }),
        };
        _storage.Caches.Add([custom]);
        KindCache cache = _storage.Caches.For(custom);
        await _storage.Caches.LoadAsync(cache, default);
        using var watcher = cache.WatchFromNow(new ObjectFilter(custom, "", Selector.Parse("a=b"), FieldSelector.Everything), false, out _);

        cache.Receive([Change(Event.Types.EventType.Put, "x", 100, """{"metadata":{"name":"x","labels":{"a":"b"}}}""")]);
        cache.Receive([Change(Event.Types.EventType.Delete, "x", 101, "")]);

        Assert.Equal(0, conversions);
        foreach (string version in (string[])["100", "101"])
        {
            Assert.True(watcher.TryRead(out WatchItem item));
            Assert.Equal((version, 1), (Version(item.Object!.Parse()), (int)item.Object.Parse()["conversion"]!));
        }
    }
}
