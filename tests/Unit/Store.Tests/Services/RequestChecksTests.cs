using Etcdserverpb;
using Google.Protobuf;
using MiniKube.ControlPlane.Store;
using MiniKube.ControlPlane.Store.Mvcc;
using MiniKube.ControlPlane.Store.Services;

namespace MiniKube.Store.Tests.Services;

public sealed class RequestChecksTests
{
    [Theory]
    [InlineData(KeyVersion.MaxPutsPerRevision, false)]
    [InlineData(KeyVersion.MaxPutsPerRevision + 1, true)]
    public void Nested_transactions_cannot_put_more_keys_than_a_revision_holds(int puts, bool isRefused)
    {
        var ops = Enumerable.Range(0, puts)
            .Select(i => new RequestOp { RequestPut = new PutRequest { Key = ByteString.CopyFromUtf8($"{i}") } });
        var nested = Nest(Nest(ops)).ToList();
        var expected = isRefused ? StoreError.TooManyOps : null;
        Assert.Equal(expected, RequestChecks.Check(new TxnRequest { Success = { nested } }, maxOperations: 128));
        Assert.Equal(expected, RequestChecks.Check(new TxnRequest { Failure = { nested } }, maxOperations: 128));
    }

    private static IEnumerable<RequestOp> Nest(IEnumerable<RequestOp> ops) =>
        ops.Chunk(42).Select(part => new RequestOp { RequestTxn = new TxnRequest { Success = { part } } });
}
