using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.ControlPlane.ApiServer.Storage.Cache;
using MiniKube.Machinery.Api.Selectors;

namespace MiniKube.ApiServer.Tests.Storage.Cache;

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

        window.Trim();
        window.Trim();

        Assert.Equal(8, window.After(0).Count());
        Assert.True(_watcher.TooSlow);
    }

    [Fact]
    public void Recent_changes_have_a_higher_limit()
    {
        var window = new EventWindow();
        foreach (CachedEvent change in LargeChanges(Enumerable.Range(1, 200)))
            window.Add(change);

        window.Trim();
        Assert.Equal(200 - 128, window.Start);
        window.Trim();
        Assert.Equal(200 - 8, window.Start);
    }

    [Fact]
    public async Task A_watch_that_has_missed_much_gets_the_first_revisions_and_nothing_newer()
    {
        _watcher.Push(Change(1, revision: 99));

        List<WatchItem> missed = _watcher.Resume(LargeChanges([1, 2, 3, 4, 5, 6, 7, 8, 8, 9, 10]));

        Assert.Equal([1, 2, 3, 4, 5, 6, 7, 8, 8], missed.SkipLast(1).Select(item => item.Revision));
        Assert.Equal(new WatchItem(WatchItemType.Bookmark, null, 8), missed[^1]);
        Assert.False(await _watcher.WaitAsync(default));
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

    private static IEnumerable<CachedEvent> LargeChanges(IEnumerable<int> revisions) =>
        revisions.Select(revision => new CachedEvent(ChangeType.Added, Change(1 << 20, revision).Object!, null));

    private static WatchItem Change(int bytes, int revision = 1) => new(
        WatchItemType.Modified,
        new StoredObject
        {
            Namespace = "a",
            Name = "b",
            Key = "a/b",
            ResourceVersion = revision,
            Labels = new Dictionary<string, string>(),
            Fields = [],
            Json = new byte[bytes],
        },
        revision);
}
