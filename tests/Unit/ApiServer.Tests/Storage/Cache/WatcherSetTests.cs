using MiniKube.ControlPlane.ApiServer.Storage.Cache;
using MiniKube.Machinery.Api.Selectors;

namespace MiniKube.ApiServer.Tests.Storage.Cache;

public sealed class WatcherSetTests
{
    private readonly WatcherSet _set = new();

    [Theory]
    [InlineData("", "Modified Added")]
    [InlineData("spec.nodeName=", "Deleted")]
    [InlineData("spec.nodeName=a", "Added Added")]
    [InlineData("spec.nodeName=b", "")]
    [InlineData("spec.nodeName!=b", "Modified Added")]
    [InlineData("spec.nodeName!=,spec.nodeName=a", "Added Added")]
    [InlineData("metadata.name=q", "Added")]
    [InlineData("metadata.name=q,spec.nodeName=b", "")]
    public void A_watcher_gets_each_change_that_it_selects_once(string fields, string expected)
    {
        CacheWatcher watcher = Add(fields);
        Add("spec.nodeName=c");

        _set.Offer([new(ChangeType.Modified, StoredObjects.Pod("p", "a", 5), StoredObjects.Pod("p", "", 4)), Added("q", "a")]);

        List<WatchItemType> seen = [];
        while (watcher.TryRead(out WatchItem item))
            seen.Add(item.Type);
        Assert.Equal(expected, string.Join(' ', seen));
    }

    [Fact]
    public void Watchers_that_have_ended_are_reported_and_can_be_removed_twice()
    {
        var (ended, same, all) = (Add("spec.nodeName=a"), Add("spec.nodeName=a"), Add(""));
        ended.End();

        Assert.Equal([ended], _set.Offer([Added("p", "a")]));
        _set.Remove(ended);
        _set.Remove(ended);
        Assert.Equal([all, same], _set.All);
        _set.Remove(same);
        _set.Remove(same);
        Assert.Equal((1, false, true), (_set.Count, _set.Contains(same), _set.Contains(all)));
    }

    private static CachedEvent Added(string name, string node) => new(ChangeType.Added, StoredObjects.Pod(name, node, 5), null);

    private CacheWatcher Add(string fields)
    {
        var filter = new ObjectFilter(StoredObjects.Pods, "", Selector.Everything, FieldSelector.Parse(fields));
        var watcher = new CacheWatcher(null!, filter, bookmarks: false);
        _set.Add(watcher);
        return watcher;
    }
}
