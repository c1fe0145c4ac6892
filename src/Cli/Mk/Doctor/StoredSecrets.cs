using Etcdserverpb;
using Google.Protobuf;
using Grpc.Core;
using MiniKube.Cli.Mk.Commands.Store;

namespace MiniKube.Cli.Mk.Doctor;

/// <summary>How the store keeps the Secrets. The flags of the API servers do not tell: a Secret is encrypted when it is written, so those
/// from before a change of the configuration stay as they were.</summary>
public sealed record StoredSecrets(int Total, int Unencrypted)
{
    private const int PageSize = 50;

    /// <summary>Asks the first member that responds, which needs no quorum.</summary>
    /// <returns>Null if none does until the deadline.</returns>
    internal static async Task<StoredSecrets?> ReadAsync(StoreTarget store, CancellationToken deadline)
    {
        foreach (var member in store.Members)
        {
            try
            {
                using var session = await store.OpenAsync(member, deadline);
                return await CountAsync(session.Keys, deadline);
            }
            catch (Exception e) when (e is RpcException or OperationCanceledException)
            {
                // Another member may respond.
            }
        }

        return null;
    }

    private static async Task<StoredSecrets> CountAsync(KV.KVClient keys, CancellationToken cancellationToken)
    {
        var request = new RangeRequest
        {
            Key = ByteString.CopyFromUtf8("/registry/secrets/"),
            RangeEnd = ByteString.CopyFromUtf8("/registry/secrets0"),
            Limit = PageSize,
            Serializable = true,
        };
        var (total, unencrypted) = (0, 0);
        while (true)
        {
            var page = await keys.RangeAsync(request, cancellationToken: cancellationToken);
            total += page.Kvs.Count;
            unencrypted += page.Kvs.Count(kv => !kv.Value.Span.StartsWith("k8s:enc:"u8));
            if (!page.More) return new StoredSecrets(total, unencrypted);
            request.Key = ByteString.CopyFrom([.. page.Kvs[^1].Key, 0]);
        }
    }
}
