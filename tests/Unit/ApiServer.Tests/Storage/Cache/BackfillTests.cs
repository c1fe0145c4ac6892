using Google.Protobuf;
using MiniKube.ControlPlane.ApiServer.Storage.Cache;
using Mvccpb;

namespace MiniKube.ApiServer.Tests.Storage.Cache;

/// <summary>A window must never claim a start from which it does not have every change.</summary>
public sealed class BackfillTests
{
    [Fact]
    public void The_history_is_complete_with_its_last_revision()
    {
        var recent = new RecentChanges(after: 1, through: 3);
        recent.Add(Put(2));
        Assert.False(recent.IsComplete);
        recent.Add(Put(3));
        recent.Add(Put(4));

        Assert.True(recent.IsComplete);
        Assert.Equal([2L, 3L], recent.Changes.Select(c => c.Kv.ModRevision));
    }

    [Fact]
    public void A_history_that_is_too_large_loses_whole_revisions_at_its_start()
    {
        var recent = new RecentChanges(after: 1, through: 4, maxBytes: 3500);
        foreach (long revision in (long[])[2, 2, 3, 4])
            recent.Add(Put(revision, bytes: 1000));

        Assert.Equal(2, recent.After);
        Assert.Equal([3L, 4L], recent.Changes.Select(c => c.Kv.ModRevision));
    }

    [Fact]
    public void The_history_starts_after_a_change_whose_previous_value_is_compacted()
    {
        var recent = new RecentChanges(after: 1, through: 4);
        recent.Add(Put(2));
        recent.Add(Put(3, version: 2));
        recent.Add(Put(4));

        Assert.Equal(3, recent.After);
        Assert.Equal([4L], recent.Changes.Select(c => c.Kv.ModRevision));
    }

    [Theory]
    [InlineData(5, 5)]
    [InlineData(11, 10)]
    public void A_window_is_extended_once_and_only_backwards(long start, long expected)
    {
        var window = new EventWindow();
        window.Reset(10);
        window.Add(Added(12));
        CachedEvent[] earlier = start < 10 ? [Added(7)] : [];

        window.Extend(start, earlier);

        Assert.Equal((expected, false), (window.Start, window.CanBeExtended));
        Assert.Equal([.. earlier.Select(c => c.Revision), 12], window.After(expected).Select(c => c.Revision));
    }

    [Theory]
    [InlineData(10_000, 2048)]
    [InlineData(50_000, 5000)]
    public void A_kind_with_very_many_objects_keeps_more_changes(int objects, int kept)
    {
        var (window, json, labels) = (new EventWindow { Objects = objects }, new byte[4096], new Dictionary<string, string>());
        for (int i = 1; i <= 6000; i++)
        {
            window.Add(new(ChangeType.Added,
                new() { Key = "a", Namespace = "", Name = "a", ResourceVersion = i, Labels = labels, Fields = [], Json = json }, null));
        }
        window.Trim();
        window.Trim();

        Assert.Equal(6000 - kept, window.Start);
    }

    private static CachedEvent Added(long revision) => new(ChangeType.Added, StoredObjects.ConfigMap("default", "a", revision), null);

    private static Event Put(long revision, int bytes = 1, long version = 1) =>
        new() { Kv = new KeyValue { ModRevision = revision, Version = version, Value = ByteString.CopyFrom(new byte[bytes]) } };
}
