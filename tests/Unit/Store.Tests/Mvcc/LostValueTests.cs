using Etcdserverpb;
using Google.Protobuf;
using MiniKube.ControlPlane.Store.Mvcc;

namespace MiniKube.Store.Tests.Mvcc;

/// <summary>A compaction removes values from views that are still in use.</summary>
public sealed class LostValueTests : IDisposable
{
    private static readonly ByteString Key = ByteString.CopyFromUtf8("a");

    private readonly MvccStore _keys = new(new MemoryValueTier());

    public void Dispose() => _keys.Dispose();

    [Theory]
    [InlineData("")]
    [InlineData("b")]
    public void A_transaction_that_compares_a_lost_value_is_read_again(string rangeEnd)
    {
        Put();
        var old = _keys.View;
        Put();
        _keys.Compact(_keys.Revision);
        _keys.Publish();

        var compare = new Compare
        {
            Key = Key,
            RangeEnd = ByteString.CopyFromUtf8(rangeEnd),
            Target = Compare.Types.CompareTarget.Value,
            Value = Key,
        };
        Assert.Null(TxnReader.Read(old, new TxnRequest { Compare = { compare } }, out _, out var valueLost));
        Assert.True(valueLost);
    }

    [Fact]
    public void Removals_that_waited_for_a_reader_do_not_affect_restored_values()
    {
        var first = Put();
        Put();
        using (_keys.Pin())
        {
            _keys.Compact(_keys.Revision);
            _keys.Reset(_keys.Revision, compactRevision: -1);
            _keys.RestoreValue(first, Key.Span);
        }

        _keys.Publish();
        Assert.Equal(Key, _keys.View.Values.Read(first.ValueId));
    }

    private KeyVersion Put()
    {
        var txn = _keys.Begin();
        txn.Put(Key.Span, txn.Find(Key.Span), Key, lease: 0);
        txn.Commit();
        _keys.Publish();
        return _keys.Find(Key.Span)!.Last;
    }
}
