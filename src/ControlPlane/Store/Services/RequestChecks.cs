using Etcdserverpb;
using Grpc.Core;
using MiniKube.ControlPlane.Store.Mvcc;
using static Etcdserverpb.RangeRequest.Types;
using RequestCase = Etcdserverpb.RequestOp.RequestOneofCase;

namespace MiniKube.ControlPlane.Store.Services;

/// <summary>Checks KV requests without looking at the state. Returns null if there is nothing wrong.</summary>
internal static class RequestChecks
{
    public static StoreError? Check(RangeRequest request)
    {
        if (request.Key.IsEmpty) return StoreError.EmptyKey;
        return Enum.IsDefined(request.SortOrder) && Enum.IsDefined(request.SortTarget) ? null : StoreError.InvalidSortOption;
    }

    /// <exception cref="RpcException">The result cannot be read in chunks.</exception>
    public static void RequireStreamable(RangeRequest request)
    {
        if (request is not ({ SortOrder: SortOrder.None } or { SortOrder: SortOrder.Ascend, SortTarget: SortTarget.Key }))
            throw new RpcException(new Status(StatusCode.Unimplemented, "RangeStream does not support custom sort orders"));
        if (request is not { MinModRevision: 0, MaxModRevision: 0, MinCreateRevision: 0, MaxCreateRevision: 0 })
            throw new RpcException(new Status(StatusCode.Unimplemented, "RangeStream does not support revision filters"));
    }

    public static StoreError? Check(PutRequest request)
    {
        if (request.Key.IsEmpty) return StoreError.EmptyKey;
        if (request.IgnoreValue && !request.Value.IsEmpty) return StoreError.ValueProvided;
        return request.IgnoreLease && request.Lease != 0 ? StoreError.LeaseProvided : null;
    }

    public static StoreError? Check(DeleteRangeRequest request) => request.Key.IsEmpty ? StoreError.EmptyKey : null;

    public static StoreError? Check(TxnRequest request, int maxOperations)
    {
        if (CheckParts(request, maxOperations) is { } refusal) return refusal;
        return CheckBranch(request.Success) ?? CheckBranch(request.Failure);
    }

    /// <summary>All puts of a branch share one revision, including those of nested transactions.</summary>
    private static StoreError? CheckBranch(IReadOnlyList<RequestOp> ops)
    {
        var (refusal, puts, _) = CheckOverlaps(ops);
        return refusal ?? (puts.Count > KeyVersion.MaxPutsPerRevision ? StoreError.TooManyOps : null);
    }

    private static StoreError? CheckParts(TxnRequest request, int maxOperations)
    {
        var largest = Math.Max(request.Compare.Count, Math.Max(request.Success.Count, request.Failure.Count));
        if (largest > maxOperations) return StoreError.TooManyOps;
        if (request.Compare.Any(c => c.Key.IsEmpty)) return StoreError.EmptyKey;
        foreach (var op in request.Success.Concat(request.Failure))
        {
            var refusal = op.RequestCase switch
            {
                RequestCase.RequestRange => Check(op.RequestRange),
                RequestCase.RequestPut => Check(op.RequestPut),
                RequestCase.RequestDeleteRange => Check(op.RequestDeleteRange),
                RequestCase.RequestTxn => CheckParts(op.RequestTxn, maxOperations - largest),
                _ => StoreError.KeyNotFound,
            };
            if (refusal is not null) return refusal;
        }

        return null;
    }

    /// <summary>
    /// Within a branch each key can be changed only once: there must not be two puts, or a put into a deleted range. Nested transactions
    /// count with both branches.
    /// </summary>
    private static (StoreError? Refusal, HashSet<Google.Protobuf.ByteString> Puts, List<KeyRange> Deletes) CheckOverlaps(
        IReadOnlyList<RequestOp> ops)
    {
        var puts = new HashSet<Google.Protobuf.ByteString>();
        var deletes = ops.Where(o => o.RequestCase == RequestCase.RequestDeleteRange)
            .Select(o => KeyRange.Of(o.RequestDeleteRange.Key, o.RequestDeleteRange.RangeEnd)).ToList();
        foreach (var op in ops.Where(o => o.RequestCase == RequestCase.RequestTxn))
        {
            var (yes, no) = (CheckOverlaps(op.RequestTxn.Success), CheckOverlaps(op.RequestTxn.Failure));
            if ((yes.Refusal ?? no.Refusal) is { } refusal) return (refusal, puts, deletes);
            var nested = yes.Puts.Union(no.Puts).ToList();
            if (nested.Any(key => puts.Contains(key) || IsIn(deletes, key))) return (StoreError.DuplicateKey, puts, deletes);
            List<KeyRange> nestedDeletes = [.. yes.Deletes, .. no.Deletes];
            if (puts.Any(key => IsIn(nestedDeletes, key))) return (StoreError.DuplicateKey, puts, deletes);
            puts.UnionWith(nested);
            deletes.AddRange(nestedDeletes);
        }

        foreach (var op in ops.Where(o => o.RequestCase == RequestCase.RequestPut))
        {
            if (!puts.Add(op.RequestPut.Key) || IsIn(deletes, op.RequestPut.Key)) return (StoreError.DuplicateKey, puts, deletes);
        }

        return (null, puts, deletes);
    }

    private static bool IsIn(List<KeyRange> ranges, Google.Protobuf.ByteString key) => ranges.Exists(r => r.Contains(key.Span));
}
