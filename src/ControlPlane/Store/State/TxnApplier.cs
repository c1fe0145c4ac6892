using Etcdserverpb;
using MiniKube.ControlPlane.Store.Mvcc;
using RequestCase = Etcdserverpb.RequestOp.RequestOneofCase;

namespace MiniKube.ControlPlane.Store.State;

/// <summary>
/// Carries out a transaction. It first evaluates all compares, including those of nested transactions, then checks every operation of the
/// chosen branches, and only then changes anything, so that a refused transaction changes nothing.
/// </summary>
internal sealed class TxnApplier(KvApplier kv)
{
    /// <summary>Returns null and the response, or the error. Without <paramref name="answer"/> the response stays empty.</summary>
    public StoreError? Apply(WriteTxn txn, TxnRequest request, bool answer, out TxnResponse response)
    {
        response = new TxnResponse();
        var path = new Queue<bool>();
        Decide(txn.Working, request, path);
        if (Check(txn.Working, request, new Queue<bool>(path)) is { } refusal) return refusal;
        Run(txn, request, path, answer, response);
        return null;
    }

    private static void Decide(MvccView view, TxnRequest request, Queue<bool> path)
    {
        var holds = TxnCompare.All(view, request.Compare) ?? throw new InvalidDataException("a value is missing");
        path.Enqueue(holds);
        foreach (var op in holds ? request.Success : request.Failure)
        {
            if (op.RequestCase == RequestCase.RequestTxn) Decide(view, op.RequestTxn, path);
        }
    }

    private StoreError? Check(MvccView view, TxnRequest request, Queue<bool> path)
    {
        foreach (var op in path.Dequeue() ? request.Success : request.Failure)
        {
            var refusal = op.RequestCase switch
            {
                RequestCase.RequestRange => view.Resolve(op.RequestRange.Revision, out _),
                RequestCase.RequestPut => kv.Check(view, op.RequestPut),
                RequestCase.RequestTxn => Check(view, op.RequestTxn, path),
                _ => null,
            };
            if (refusal is not null) return refusal;
        }

        return null;
    }

    private void Run(WriteTxn txn, TxnRequest request, Queue<bool> path, bool answer, TxnResponse response)
    {
        response.Succeeded = path.Dequeue();
        foreach (var op in response.Succeeded ? request.Success : request.Failure)
        {
            if (answer) response.Responses.Add(Answer(txn, op, path));
            else Change(txn, op, path);
        }
    }

    private ResponseOp Answer(WriteTxn txn, RequestOp op, Queue<bool> path)
    {
        var result = new ResponseOp();
        switch (op.RequestCase)
        {
            case RequestCase.RequestRange:
                RangeReader.Read(txn.Working, op.RequestRange, out var range, out _);
                result.ResponseRange = range;
                range.Header = Header(txn);
                break;
            case RequestCase.RequestPut:
                result.ResponsePut = kv.Put(txn, op.RequestPut, answer: true);
                result.ResponsePut!.Header = Header(txn);
                break;
            case RequestCase.RequestDeleteRange:
                result.ResponseDeleteRange = kv.Delete(txn, op.RequestDeleteRange, answer: true);
                result.ResponseDeleteRange!.Header = Header(txn);
                break;
            case RequestCase.RequestTxn:
                result.ResponseTxn = new TxnResponse { Header = new ResponseHeader() };
                Run(txn, op.RequestTxn, path, answer: true, result.ResponseTxn);
                break;
        }

        return result;
    }

    /// <summary>Like <see cref="Answer"/>, without a response.</summary>
    private void Change(WriteTxn txn, RequestOp op, Queue<bool> path)
    {
        if (op.RequestCase == RequestCase.RequestPut) kv.Put(txn, op.RequestPut, answer: false);
        else if (op.RequestCase == RequestCase.RequestDeleteRange) kv.Delete(txn, op.RequestDeleteRange, answer: false);
        else if (op.RequestCase == RequestCase.RequestTxn) Run(txn, op.RequestTxn, path, answer: false, new TxnResponse());
    }

    /// <summary>As in etcd, the header of an operation contains nothing but the revision at that operation.</summary>
    private static ResponseHeader Header(WriteTxn txn) => new() { Revision = txn.Working.Revision };
}
