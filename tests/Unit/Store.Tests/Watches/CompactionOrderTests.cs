using Etcdserverpb;
using Google.Protobuf;
using MiniKube.ControlPlane.Store.Leases;
using MiniKube.ControlPlane.Store.Mvcc;
using MiniKube.ControlPlane.Store.State;
using MiniKube.ControlPlane.Store.Watch;

namespace MiniKube.Store.Tests.Watches;

/// <summary>A watch that misses a value is cancelled with the compaction in its view, so that view must not be older.</summary>
public sealed class CompactionOrderTests
{
    private static readonly ByteString Key = ByteString.CopyFromUtf8("key");

    [Fact]
    public async Task Compacted_values_are_removed_only_after_the_watchers_have_the_new_view()
    {
        var watchers = new LateWatchers();
        using var values = new MemoryValueTier();
        using var state = new StoreStateMachine(values, watchers, new LeaseClock(TimeProvider.System));
        var consensus = new LocalConsensus(state);
        await consensus.ProposeAsync(StoreCommand.Encode(new PutRequest { Key = Key, Value = Key }), default);
        await consensus.ProposeAsync(StoreCommand.Encode(new PutRequest { Key = Key, Value = Key }), default);
        var before = state.View;

        await consensus.ProposeAsync(StoreCommand.Encode(new CompactionRequest { Revision = 3 }), default);

        Assert.Equal([2, 3], watchers.LastRead);
        Assert.Equal([null], RevisionsIn(before));
    }

    private static List<long?> RevisionsIn(MvccView view) =>
        [.. HistoryReader.Read(view, KeyRange.Of(Key, ByteString.Empty), from: 1, view.Revision).Select(change => change?.Version.Main)];

    /// <summary>Reads the history of its view at the last moment before it gets the next one.</summary>
    private sealed class LateWatchers : IChangeListener
    {
        private MvccView? _view;

        public List<long?> LastRead { get; private set; } = [];

        public void Publish(MvccView view, IReadOnlyList<Change> changes) => Reset(view);

        public void Reset(MvccView view)
        {
            LastRead = RevisionsIn(_view ?? view);
            _view = view;
        }
    }
}
