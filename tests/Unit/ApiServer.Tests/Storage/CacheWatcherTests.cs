using MiniKube.ControlPlane.ApiServer.Storage;
using MiniKube.Machinery.Api.Selectors;

namespace MiniKube.ApiServer.Tests.Storage;

public sealed class CacheWatcherTests
{
    private readonly CacheWatcher _watcher = new(null!,
        new ObjectFilter(StoredObjects.ConfigMaps, "", Selector.Everything, FieldSelector.Everything), bookmarks: true);

    [Fact]
    public void The_previous_state_of_an_object_that_has_shrunk_counts_towards_the_limits()
    {
        var shrunk = new CachedEvent(ChangeType.Modified, StoredObjects.ConfigMap("ns", "a", revision: 2), Change(1 << 20).Object);
        var window = new EventWindow();
        for (int i = 0; i < 20; i++)
        {
            window.Add(shrunk);
            _watcher.Push(new WatchItem(WatchItemType.Modified, shrunk.Object, 2, shrunk));
        }

        Assert.Equal(8, window.After(0).Count());
        Assert.True(_watcher.TooSlow);
    }

    [Fact]
    public void What_a_client_does_not_read_is_kept_up_to_a_limit_and_then_dropped()
    {
        int kept = 0;
        while (_watcher.Push(Change(1 << 20)))
            kept++;

        Assert.Equal(8, kept);
        Assert.True(_watcher.TooSlow);
        Assert.True(_watcher.IsEmpty);
    }

    [Fact]
    public void A_client_that_reads_is_told_everything_however_large()
    {
        for (int i = 0; i < 10; i++)
        {
            Assert.True(_watcher.Push(Change(9 << 20)));
            Assert.True(_watcher.TryRead(out _));
        }
    }

    [Fact]
    public void A_bookmark_does_not_end_a_watch_whose_queue_is_full()
    {
        for (int i = 0; i < 1000; i++)
            Assert.True(_watcher.Push(Change(1)));

        _watcher.Bookmark(2);

        Assert.False(_watcher.TooSlow);
        Assert.False(_watcher.Push(Change(1)));
    }

    private static WatchItem Change(int bytes) => new(
        WatchItemType.Modified,
        new StoredObject
        {
            Namespace = "a",
            Name = "b",
            Key = "a/b",
            ResourceVersion = 1,
            Labels = new Dictionary<string, string>(),
            Fields = [],
            Json = new byte[bytes],
        },
        1);
}
