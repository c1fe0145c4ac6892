using Etcdserverpb;
using RequestCase = Etcdserverpb.RequestOp.RequestOneofCase;

namespace MiniKube.ControlPlane.Store.Mvcc;

/// <summary>Answers transactions that write nothing from a view.</summary>
internal static class TxnReader
{
    /// <summary>Returns null and the response, or the error; see <see cref="RangeReader.Read"/>.</summary>
    public static StoreError? Read(MvccView view, TxnRequest request, out TxnResponse response, out bool valueLost)
    {
        var holds = TxnCompare.All(view, request.Compare);
        response = new TxnResponse { Succeeded = holds == true };
        valueLost = holds is null;
        if (valueLost) return null;
        foreach (var op in response.Succeeded ? request.Success : request.Failure)
        {
            StoreError? refusal;
            if (op.RequestCase == RequestCase.RequestRange)
            {
                refusal = RangeReader.Read(view, op.RequestRange, out var range, out valueLost);
                range.Header = new ResponseHeader { Revision = view.Revision };
                response.Responses.Add(new ResponseOp { ResponseRange = range });
            }
            else
            {
                refusal = Read(view, op.RequestTxn, out var nested, out valueLost);
                response.Responses.Add(new ResponseOp { ResponseTxn = nested });
            }

            if (refusal is not null || valueLost) return refusal;
        }

        return null;
    }

    /// <summary>Whether no branch of the transaction writes.</summary>
    public static bool IsReadOnly(TxnRequest request) => request.Success.Concat(request.Failure).All(op =>
        op.RequestCase == RequestCase.RequestRange || (op.RequestCase == RequestCase.RequestTxn && IsReadOnly(op.RequestTxn)));
}
