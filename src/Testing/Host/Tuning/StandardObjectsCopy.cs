using Etcdserverpb;
using MiniKube.ControlPlane.ApiServer.Composition;
using MiniKube.ControlPlane.ApiServer.Storage;
using MiniKube.ControlPlane.ApiServer.Storage.Etcd;

namespace MiniKube.Testing.Host.Tuning;

/// <summary>The stored form of the objects that every API server creates in an empty store. A new cluster gets them in one transaction
/// instead of two hundred, and its server then finds nothing missing. Objects that depend on a cluster's keys or ports are not among
/// them, nor are namespaces, whose UIDs identify a cluster, nor the aggregated roles, which a controller changes.</summary>
internal sealed class StandardObjectsCopy
{
    /// <summary>For <c>--max-txn-ops</c> of the store.</summary>
    public const int MaxObjects = 1000;

    private static readonly string[] Groups =
        ["rbac.authorization.k8s.io", "flowcontrol.apiserver.k8s.io", "apiregistration.k8s.io", "scheduling.k8s.io"];

    private volatile TxnRequest? _puts;

    /// <summary>Fills an empty store, if there is a copy yet.</summary>
    public async Task WriteAsync(StorageParts storage, CancellationToken cancellationToken)
    {
        if (_puts is not { } puts) return;
        await storage.Connection.CallAsync(CallKind.GuardedWrite, (member, options) => member.Kv.TxnAsync(puts, options),
            cancellationToken);
    }

    /// <summary>Takes the copy from a cluster that no user has seen, unless there is one.</summary>
    public async Task ReadAsync(StorageParts storage, CancellationToken cancellationToken)
    {
        if (_puts is not null) return;
        string[] folders = [.. storage.Caches.All.Select(c => c.Resource).Where(r => Groups.Contains(r.Group)).Select(storage.Keys.Folder)];
        var root = storage.Keys.Root;
        var stored = await storage.Client.RangeAsync(root, StorageKeys.EndOf(root), 0, 0, serializable: true, cancellationToken);
        var puts = stored.Kvs.Where(pair => folders.Any(folder => pair.Key.ToStringUtf8().StartsWith(folder, StringComparison.Ordinal)))
            .Where(pair => pair.Value.Span.IndexOf("\"aggregationRule\""u8) < 0)
            .Select(pair => new RequestOp { RequestPut = new PutRequest { Key = pair.Key, Value = pair.Value } });
        _puts = new TxnRequest { Success = { puts } };
    }
}
