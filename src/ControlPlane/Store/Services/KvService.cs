using Etcdserverpb;
using Google.Protobuf;
using Grpc.Core;
using MiniKube.ControlPlane.Store.Auth;
using MiniKube.ControlPlane.Store.Mvcc;
using MiniKube.ControlPlane.Store.State;
using MiniKube.Machinery.Tracing;

namespace MiniKube.ControlPlane.Store.Services;

/// <summary>etcd's KV service. Reads are linearizable unless the request is serializable. Writes go through the log.</summary>
internal sealed class KvService(StoreNode node, Callers callers) : KV.KVBase
{
    public override Task<RangeResponse> Range(RangeRequest request, ServerCallContext context) =>
        ReadPermittedAsync(request, context, isChunk: false);

    /// <summary>Sends the range in chunks, all at the revision of the first. The last one has the header, the count, and whether there
    /// are more keys.</summary>
    public override async Task RangeStream(
        RangeRequest request, IServerStreamWriter<RangeStreamResponse> responseStream, ServerCallContext context)
    {
        RequestChecks.RequireStreamable(request);
        var chunk = await ReadPermittedAsync(request, context, isChunk: true);
        var header = chunk.Header;
        var rest = request.Clone();
        rest.Revision = request.Revision > 0 ? request.Revision : header.Revision;

        long sent = 0;
        while (chunk.More)
        {
            rest.Key = ByteString.CopyFrom([.. chunk.Kvs[^1].Key.Span, 0]);
            if (sent + chunk.Kvs.Count == request.Limit)
            {
                rest.CountOnly = true;
                chunk.Count += Read(rest, isChunk: false).Count;
                break;
            }

            await SendAsync(new RangeResponse { Kvs = { chunk.Kvs } });
            sent += chunk.Kvs.Count;
            rest.Limit = Math.Max(request.Limit - sent, 0);
            chunk = Read(rest, isChunk: true);
        }

        chunk.Header = header;
        chunk.Count += sent;
        await SendAsync(chunk);

        Task SendAsync(RangeResponse response) =>
            responseStream.WriteAsync(new RangeStreamResponse { RangeResponse = response }, context.CancellationToken);
    }

    public override async Task<PutResponse> Put(PutRequest request, ServerCallContext context)
    {
        Require(RequestChecks.Check(request));
        await node.RequireSpaceAsync(request);
        var response = await node.ProposeAsync<PutResponse>(request, await callers.FindAsync(context));
        node.Sign(response.Header);
        return response;
    }

    public override async Task<DeleteRangeResponse> DeleteRange(DeleteRangeRequest request, ServerCallContext context)
    {
        Require(RequestChecks.Check(request));
        var response = await node.ProposeAsync<DeleteRangeResponse>(request, await callers.FindAsync(context));
        node.Sign(response.Header);
        return response;
    }

    public override async Task<TxnResponse> Txn(TxnRequest request, ServerCallContext context)
    {
        Require(RequestChecks.Check(request, node.Limits.MaxTxnOperations));
        if (TxnReader.IsReadOnly(request)) return await ReadTxnAsync(request, context);
        using var step = node.Tracer is { } tracer && context.RequestHeaders.GetValue(Tracer.Header) is { } caller
            ? tracer.Begin("commit", "Proposes the write, and waits for a majority of the members.", StepKind.Part, tracer.Sample(caller))
            : null;
        await node.RequireSpaceAsync(request);
        var response = await node.ProposeAsync<TxnResponse>(request, await callers.FindAsync(context));
        node.Sign(response.Header);
        return response;
    }

    public override async Task<CompactionResponse> Compact(CompactionRequest request, ServerCallContext context)
    {
        var response = await node.ProposeAsync<CompactionResponse>(request, await callers.FindAsync(context));
        node.Sign(response.Header);
        return response;
    }

    private async Task<RangeResponse> ReadPermittedAsync(RangeRequest request, ServerCallContext context, bool isChunk)
    {
        Require(RequestChecks.Check(request));
        if (!request.Serializable) await node.BarrierAsync();
        node.State.Counters.Read();
        if (callers.IsOn)
            return await ReadCheckedAsync(
                context, (auth, caller) => Access.Range(auth, caller, request.Key, request.RangeEnd), () => Read(request, isChunk));
        var response = Read(request, isChunk);
        callers.RequireSame(decidedBy: null);
        return response;
    }

    private RangeResponse Read(RangeRequest request, bool isChunk) =>
        node.Read((MvccView view, out RangeResponse response, out bool valueLost) =>
        {
            var refusal = RangeReader.Read(view, request, out response, out valueLost, isChunk);
            response.Header = node.Header(view.Revision);
            return refusal;
        });

    private async Task<TxnResponse> ReadTxnAsync(TxnRequest request, ServerCallContext context)
    {
        if (!IsSerializable(request)) await node.BarrierAsync();
        if (callers.IsOn)
            return await ReadCheckedAsync(
                context, (auth, caller) => Access.Txn(auth, caller, request, node.State.Leases), () => Read(request));
        var response = Read(request);
        callers.RequireSame(decidedBy: null);
        return response;
    }

    private async Task<T> ReadCheckedAsync<T>(ServerCallContext context, Func<AuthState, Caller, StoreError?> check, Func<T> read)
    {
        var decidedBy = await callers.RequireAsync(context, check);
        var response = read();
        callers.RequireSame(decidedBy);
        return response;
    }

    private TxnResponse Read(TxnRequest request) =>
        node.Read((MvccView view, out TxnResponse response, out bool valueLost) =>
        {
            var refusal = TxnReader.Read(view, request, out response, out valueLost);
            response.Header = node.Header(view.Revision);
            return refusal;
        });

    /// <summary>As in etcd, a read-only transaction is serializable if all its ranges are.</summary>
    private static bool IsSerializable(TxnRequest request) =>
        request.Success.Concat(request.Failure).All(op => op.RequestRange?.Serializable ?? false);

    private static void Require(StoreError? refusal)
    {
        if (refusal is not null) throw refusal.ToException();
    }
}
