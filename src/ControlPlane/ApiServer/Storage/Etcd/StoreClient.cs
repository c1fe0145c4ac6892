using Etcdserverpb;
using Google.Protobuf;
using Grpc.Core;
using MiniKube.ControlPlane.ApiServer.Storage.Cache;
using MiniKube.Machinery.Grpc.Client;
using Mvccpb;

namespace MiniKube.ControlPlane.ApiServer.Storage.Etcd;

/// <summary>The operations of the store that this server uses. Keys are complete (<c>/registry/pods/ns/name</c>). Methods throw the store's
/// <see cref="RpcException"/>; <see cref="StoreErrors"/> converts it to an API error.</summary>
public sealed partial class StoreClient(StoreConnection connection, StoreOptions options)
{
    private static readonly ByteString AnyKey = ByteString.CopyFromUtf8("\0");

    /// <summary>A server that has just started may be slow to take the history. A member that hangs is given up much earlier.</summary>
    private static readonly TimeSpan HistoryTimeout = TimeSpan.FromMinutes(2);
    private static readonly TimeSpan HistorySilence = TimeSpan.FromSeconds(10);

    public StoreHealth Health => connection.Health;

    /// <summary>The store's current revision, confirmed by a quorum.</summary>
    public async Task<long> CurrentRevisionAsync(CancellationToken cancellationToken)
    {
        var request = new RangeRequest { Key = AnyKey, CountOnly = true, Limit = 1 };
        var (response, _, _) = await connection.CallAsync(CallKind.Read, (m, o) => m.Kv.RangeAsync(request, o), cancellationToken);
        return response.Header.Revision;
    }

    /// <summary>Has the budget of a write, because writes begin with it.</summary>
    /// <param name="revision">0 for now.</param>
    public async Task<(KeyValue? Value, long Revision)> GetAsync(string key, long revision, CancellationToken cancellationToken)
    {
        var request = new RangeRequest { Key = ByteString.CopyFromUtf8(key), Revision = revision };
        var (response, _, _) = await connection.CallAsync(CallKind.ReadForWrite, (m, o) => m.Kv.RangeAsync(request, o), cancellationToken);
        return (response.Kvs.Count == 0 ? null : response.Kvs[0], response.Header.Revision);
    }

    /// <summary>Keys with <c>from &lt;= key &lt; to</c> in order.</summary>
    /// <param name="revision">0 for now.</param>
    /// <param name="limit">0 for all.</param>
    /// <param name="serializable">Returns what the member has, without asking the others.</param>
    /// <param name="keysOnly">Leaves out the values.</param>
    public async Task<RangeResponse> RangeAsync(string from, string to, long revision, long limit, bool serializable,
        CancellationToken cancellationToken, bool keysOnly = false)
    {
        var request = new RangeRequest
        {
            Key = ByteString.CopyFromUtf8(from),
            RangeEnd = ByteString.CopyFromUtf8(to),
            Revision = revision,
            Limit = limit,
            Serializable = serializable,
            KeysOnly = keysOnly,
        };
        CallKind kind = serializable ? CallKind.LocalRead : CallKind.Read;
        var (response, _, _) = await connection.CallAsync(kind, (m, o) => m.Kv.RangeAsync(request, o), cancellationToken);
        return response;
    }

    /// <summary>The changes of all keys after one revision and up to another, without those that the store has compacted.</summary>
    public async Task<RecentChanges> ChangesAsync(long after, long through, CancellationToken cancellationToken)
    {
        var changes = new RecentChanges(after, through);
        if (changes.IsComplete)
            return changes;
        using var silence = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        silence.CancelAfter(HistorySilence);
        using AsyncDuplexStreamingCall<WatchRequest, WatchResponse> call = StoreConnection.OpenWatch(connection.Current, silence.Token,
            DateTime.UtcNow + HistoryTimeout);
        var create = new WatchCreateRequest { Key = AnyKey, RangeEnd = AnyKey, StartRevision = after + 1, PrevKv = true };
        await call.RequestStream.SendAsync(new WatchRequest { CreateRequest = create }, cancellationToken);
        while (await call.ResponseStream.MoveNext(cancellationToken))
        {
            WatchResponse response = call.ResponseStream.Current;
            silence.CancelAfter(HistorySilence);
            if (response.CompactRevision > after)
                return await ChangesAsync(response.CompactRevision, through, cancellationToken);
            foreach (Event change in response.Events)
                changes.Add(change);
            if (changes.IsComplete)
                return changes;
        }
        throw new RpcException(new Status(StatusCode.Unavailable, "the store has ended the watch"));
    }

    /// <summary>Puts if the key's mod revision is still <paramref name="expected"/> (0: if it does not exist). Use
    /// <see cref="CreateAsync"/> for a new key that others can delete.</summary>
    /// <param name="value">If a response is lost, the write is recognized by this value, so it must be unique.</param>
    /// <param name="lease">0 for none.</param>
    public async Task<WriteResult> PutAsync(string key, long expected, byte[] value, long lease, CancellationToken cancellationToken)
    {
        var id = ByteString.CopyFromUtf8(key);
        return await WriteAsync(id, expected, Put(id, value, lease), cancellationToken);
    }

    /// <summary>Puts unconditionally.</summary>
    public async Task PutAsync(string key, byte[] value, long lease, CancellationToken cancellationToken)
    {
        PutRequest request = Put(ByteString.CopyFromUtf8(key), value, lease).RequestPut;
        await connection.CallAsync(CallKind.RepeatableWrite, (m, o) => m.Kv.PutAsync(request, o), cancellationToken);
    }

    /// <summary>Deletes unconditionally.</summary>
    public async Task DeleteAsync(string key, CancellationToken cancellationToken)
    {
        var request = new DeleteRangeRequest { Key = ByteString.CopyFromUtf8(key) };
        await connection.CallAsync(CallKind.RepeatableWrite, (m, o) => m.Kv.DeleteRangeAsync(request, o), cancellationToken);
    }

    /// <summary>Deletes if the key's mod revision is still <paramref name="expected"/>.</summary>
    public async Task<WriteResult> DeleteAsync(string key, long expected, CancellationToken cancellationToken)
    {
        var id = ByteString.CopyFromUtf8(key);
        return await WriteAsync(id, expected, new RequestOp { RequestDeleteRange = new() { Key = id } }, cancellationToken);
    }

    /// <returns>The id of a new lease.</returns>
    public async Task<long> GrantLeaseAsync(TimeSpan ttl, CancellationToken cancellationToken)
    {
        var request = new LeaseGrantRequest { TTL = (long)ttl.TotalSeconds };
        var (response, _, _) = await connection.CallAsync(CallKind.RepeatableWrite, (m, o) => m.Lease.LeaseGrantAsync(request, o),
            cancellationToken);
        return response.ID;
    }

    public async Task CompactAsync(long revision, CancellationToken cancellationToken) =>
        await connection.CallAsync(CallKind.RepeatableWrite, (m, o) => m.Kv.CompactAsync(new CompactionRequest { Revision = revision }, o),
            cancellationToken);

    public async Task<StoreSize> SizeAsync(CancellationToken cancellationToken)
    {
        var (status, _, _) = await connection.CallAsync(CallKind.LocalRead, (m, o) => m.Maintenance.StatusAsync(new StatusRequest(), o),
            cancellationToken);
        return new StoreSize(status.DbSizeInUse, status.DbSizeQuota != 0 ? status.DbSizeQuota : options.QuotaBytes,
            IsFull: status.Errors.Any(e => e.Contains("NOSPACE", StringComparison.Ordinal)), status.DbSize);
    }

    private static RequestOp Put(ByteString key, byte[] value, long lease) =>
        new() { RequestPut = new PutRequest { Key = key, Value = UnsafeByteOperations.UnsafeWrap(value), Lease = lease } };

    private static TxnRequest Guarded(RequestOp operation, ByteString key, long expected)
    {
        var request = new TxnRequest { Success = { operation } };
        Guard(request, key, expected);
        return request;
    }

    /// <summary>Makes a transaction depend on the mod revision of a key, and read that key if it fails.</summary>
    private static void Guard(TxnRequest request, ByteString key, long expected)
    {
        request.Compare.Add(HasRevision(key, expected));
        request.Failure.Add(new RequestOp { RequestRange = new RangeRequest { Key = key } });
    }

    private static Compare HasRevision(ByteString key, long revision) =>
        new() { Key = key, Target = Compare.Types.CompareTarget.Mod, Result = Compare.Types.CompareResult.Equal, ModRevision = revision };

    private async Task<WriteResult> WriteAsync(ByteString key, long expected, RequestOp operation, CancellationToken cancellationToken)
    {
        TxnRequest request = Guarded(operation, key, expected);
        var (response, _, retried) =
            await connection.CallAsync(CallKind.GuardedWrite, (m, o) => m.Kv.TxnAsync(request, o), cancellationToken);
        KeyValue? current = Current(response, 0);
        if (!response.Succeeded && retried && (current?.ModRevision ?? 0) != expected)
        {
            // An earlier attempt may have succeeded and lost its response. Then it is the first change after the expected revision.
            Event next = await NextAsync(key, expected > 0 ? expected : current!.CreateRevision - 1, cancellationToken);
            if (next.Type == Event.Types.EventType.Put && next.Kv.Value.Equals(operation.RequestPut?.Value))
                return new WriteResult(true, next.Kv.ModRevision, null);
            if (next.Type == Event.Types.EventType.Delete && operation.RequestPut is null)
                return new WriteResult(true, next.Kv.ModRevision, current) { IsUnconfirmed = true };
        }
        return new WriteResult(response.Succeeded, response.Header.Revision, current);
    }

    /// <summary>The first change of a key after a revision; there must be one.</summary>
    /// <exception cref="UnconfirmedWriteException">The store does not report it.</exception>
    private async Task<Event> NextAsync(ByteString key, long after, CancellationToken cancellationToken)
    {
        using AsyncDuplexStreamingCall<WatchRequest, WatchResponse> call = StoreConnection.OpenWatch(connection.Current, cancellationToken,
            DateTime.UtcNow + StoreConnection.MaxWait);
        try
        {
            await call.RequestStream.SendAsync(
                new WatchRequest { CreateRequest = new WatchCreateRequest { Key = key, StartRevision = after + 1 } }, cancellationToken);
            while (await call.ResponseStream.MoveNext(cancellationToken))
            {
                if (call.ResponseStream.Current is { Events.Count: > 0 } response)
                    return response.Events[0];
                if (call.ResponseStream.Current.Canceled)
                    break;
            }
            throw new RpcException(new Status(StatusCode.Unavailable, "the store has ended the watch"));
        }
        catch (RpcException e)
        {
            throw new UnconfirmedWriteException(e);
        }
        catch (OperationCanceledException)
        {
            throw new UnconfirmedWriteException(new RpcException(Status.DefaultCancelled));
        }
    }

    private static KeyValue? Current(TxnResponse response, int guard) =>
        response.Succeeded ? null : response.Responses.ElementAtOrDefault(guard)?.ResponseRange?.Kvs.FirstOrDefault();
}

/// <summary>The result of a guarded write. If it was refused, <c>Current</c> is the present value, or null if there is none.</summary>
/// <param name="Revision">The store's revision after the write.</param>
public readonly record struct WriteResult(bool Written, long Revision, KeyValue? Current)
{
    /// <summary>The response to a deletion was lost, and the history does not show which client deleted the key.</summary>
    public bool IsUnconfirmed { get; init; }
}

/// <summary>The size of the data with its history, and the limit above which the store rejects all writes.</summary>
/// <param name="ReportedQuota">Not positive if neither the store nor a flag names one.</param>
/// <param name="IsFull">Whether the store has raised its alarm, and rejects writes.</param>
/// <param name="FileSize">What etcd compares with its quota. It includes gaps, which a large value may not fit into.</param>
public readonly record struct StoreSize(long Used, long ReportedQuota, bool IsFull = false, long FileSize = 0)
{
    /// <summary>The default of etcd, whose older versions do not report the quota.</summary>
    private const long UsualQuota = 2L * 1024 * 1024 * 1024;

    public long Quota => ReportedQuota > 0 ? ReportedQuota : UsualQuota;

    /// <summary>The room for writes. Gaps are usually reused, so the file alone makes a store nearly full only at 15/16.</summary>
    public long Free => ReportedQuota > 0 ? Math.Min(Quota - Used, 2 * (Quota - FileSize)) : Quota;

    /// <summary>Whether large writes are refused. See <see cref="StoreSpace"/>.</summary>
    public bool IsNearlyFull => Free < Quota / 8;

    /// <summary>Writes are refused until the store is compacted. That does not shrink the file.</summary>
    public bool NeedsCompaction => IsFull || (this with { FileSize = 0 }).IsNearlyFull;
}
