using Etcdserverpb;
using Google.Protobuf;
using Grpc.Core;

namespace MiniKube.ControlPlane.ApiServer.Storage.Etcd;

/// <summary>
/// Creates a key at most once. An update is safe to send twice, because revisions are never reused. But a key is absent
/// again after it has been deleted, and a repeated or delayed creation would bring it back. So each creation also compares the revision of
/// one shared key, the fence. Before a creation is repeated, the fence is written, which makes all earlier attempts fail.
/// </summary>
public sealed partial class StoreClient
{
    /// <summary>The limit for all attempts, including those that are refused because the fence has changed.</summary>
    private const int CreateAttempts = 8;

    /// <summary>The limit for attempts with a failed call.</summary>
    private const int FailedAttempts = 2;

    private readonly ByteString _fence = ByteString.CopyFromUtf8(new StorageKeys(options.Prefix).Root + "creation-fence");

    /// <summary>The last known revision of the fence. If it is out of date, a creation takes one more attempt.</summary>
    private long _fenceRevision;

    /// <param name="lease">0 for none.</param>
    /// <param name="parents">Other keys that must still have their mod revisions. Their values can be large, and are not read.</param>
    /// <param name="findAsync">Called if a response is lost. Returns the revision at which this value was written, or 0 if that has not
    /// happened up to the given revision.</param>
    public async Task<WriteResult> CreateAsync(string key, byte[] value, long lease, (string Key, long Revision)[] parents,
        Func<long, Task<long>> findAsync, CancellationToken cancellationToken)
    {
        var id = ByteString.CopyFromUtf8(key);
        for (int attempt = 0, failed = 0; attempt < CreateAttempts && failed < FailedAttempts; attempt++)
        {
            long fence = Volatile.Read(ref _fenceRevision);
            TxnRequest creation = Guarded(Put(id, value, lease), _fence, fence);
            Guard(creation, id, 0);
            creation.Compare.AddRange(parents.Select(p => HasRevision(ByteString.CopyFromUtf8(p.Key), p.Revision)));
            int calls = 0;
            var (response, answersCreation, mayHaveArrived) = await connection.CallAsync(CallKind.GuardedWrite,
                (m, o) => m.Kv.TxnAsync(++calls == 1 ? creation : Guarded(Put(_fence, [], 0), _fence, fence), o), cancellationToken);
            long fenceNow = response.Succeeded ? response.Header.Revision : Current(response, 0)?.ModRevision ?? 0;
            if (answersCreation && (response.Succeeded || fenceNow == fence))
                return new WriteResult(response.Succeeded, response.Header.Revision, Current(response, 1));
            Volatile.Write(ref _fenceRevision, fenceNow);
            if (calls > 1)
                failed++;
            if (!answersCreation && mayHaveArrived && await findAsync(response.Header.Revision) is > 0 and var revision)
                return new WriteResult(true, revision, null);
        }
        throw new RpcException(new Status(StatusCode.Unavailable, "connections to the store keep failing"));
    }
}
