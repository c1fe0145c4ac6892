using System.Threading.Channels;
using Etcdserverpb;
using Google.Protobuf;
using Grpc.Core;
using Mvccpb;

namespace MiniKube.ApiServer.Tests.Storage;

/// <summary>
/// A store in memory that never tells its watchers anything: what a server has cached stays as it was, as in the moment before an event
/// arrives.
/// </summary>
internal sealed class SilentStore
{
    private readonly Lock _gate = new();
    private readonly SortedDictionary<string, KeyValue> _keys = new(StringComparer.Ordinal);
    private long _revision = 1;

    /// <summary>Called when a write arrives.</summary>
    public Action OnWrite { get; set; } = () => { };

    /// <summary>Called when a read arrives.</summary>
    public Action<RangeRequest> OnRead { get; set; } = _ => { };

    public RangeResponse Range(RangeRequest request)
    {
        OnRead(request);
        lock (_gate)
        {
            var (from, end) = (request.Key.ToStringUtf8(), request.RangeEnd.ToStringUtf8());
            KeyValue[] found = [.. _keys.Where(
                k => end.Length == 0 ? k.Key == from : string.CompareOrdinal(k.Key, from) >= 0 && string.CompareOrdinal(k.Key, end) < 0)
                .Select(k => k.Value)];
            var page = (request.Limit > 0 ? found.Take((int)request.Limit) : found).Select(kv => kv.Clone()).ToList();
            if (request.KeysOnly)
                page.ForEach(kv => kv.Value = ByteString.Empty);
            return new RangeResponse
            {
                Header = Header(),
                Kvs = { page },
                Count = found.Length,
                More = request.Limit > 0 && found.Length > request.Limit,
            };
        }
    }

    /// <summary>A write that is guarded by mod revisions, as all of the server's are.</summary>
    public TxnResponse Write(TxnRequest request)
    {
        OnWrite();
        lock (_gate)
        {
            var key = (request.Success[0].RequestPut?.Key ?? request.Success[0].RequestDeleteRange.Key).ToStringUtf8();
            if (request.Compare.Any(c => (_keys.GetValueOrDefault(c.Key.ToStringUtf8())?.ModRevision ?? 0) != c.ModRevision))
                return new TxnResponse
                {
                    Header = Header(),
                    Responses = { request.Failure.Select(read => new ResponseOp { ResponseRange = Range(read.RequestRange) }) },
                };
            _revision++;
            if (request.Success[0].RequestPut is { } put)
                _keys[key] = new KeyValue
                {
                    Key = ByteString.CopyFromUtf8(key),
                    Value = put.Value,
                    ModRevision = _revision,
                    CreateRevision = _revision,
                    Version = 1,
                };
            else _keys.Remove(key);
            return new TxnResponse { Header = Header(), Succeeded = true };
        }
    }

    /// <summary>A write by another server. Null deletes the key.</summary>
    public void Set(string key, string? value)
    {
        lock (_gate)
        {
            _revision++;
            if (value is null) _keys.Remove(key);
            else _keys[key] = new() { Key = ByteString.CopyFromUtf8(key), Value = ByteString.CopyFromUtf8(value), ModRevision = _revision };
        }
    }

    private ResponseHeader Header() => new() { Revision = _revision };
}

internal sealed class SilentKv(SilentStore store) : KV.KVBase
{
    public override Task<RangeResponse> Range(RangeRequest request, ServerCallContext context) => Task.FromResult(store.Range(request));

    public override Task<TxnResponse> Txn(TxnRequest request, ServerCallContext context) => Task.FromResult(store.Write(request));
}

internal sealed class SilentWatch : Watch.WatchBase
{
    /// <summary>What a test has the store tell after all.</summary>
    public Channel<WatchResponse> Responses { get; } = Channel.CreateUnbounded<WatchResponse>();

    public override async Task Watch(IAsyncStreamReader<WatchRequest> requests, IServerStreamWriter<WatchResponse> responses,
        ServerCallContext context)
    {
        await responses.WriteAsync(new WatchResponse { Created = true, Header = new ResponseHeader { Revision = 1 } });
        await foreach (WatchResponse response in Responses.Reader.ReadAllAsync(context.CancellationToken))
            await responses.WriteAsync(response);
    }
}
