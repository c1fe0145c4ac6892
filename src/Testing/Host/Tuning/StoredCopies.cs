using System.Collections.Concurrent;
using Grpc.Core;
using MiniKube.ControlPlane.ApiServer.Composition;
using MiniKube.Testing.Protocol;

namespace MiniKube.Testing.Host.Tuning;

/// <summary>Copies objects from the store of one cluster to that of another, without decoding and validating them again. Applying a large
/// definition costs about as much as starting a cluster.</summary>
internal sealed class StoredCopies(StorageParts storage)
{
    /// <summary>A search lasts longer than the store keeps its history.</summary>
    private readonly ConcurrentDictionary<(string Key, long Revision), byte[]> _values = new();

    /// <summary>Creates the object in this cluster, and returns when it is in effect.</summary>
    /// <returns>False if the object must be applied instead: it exists here, or its value is encrypted or no longer known.</returns>
    public async Task<bool> TryCopyAsync(StoredCopies source, CopyRequest request, CancellationToken cancellationToken)
    {
        if (storage.BuiltIn.FirstOrDefault(r => r.Type.ApiVersion == request.ApiVersion && r.Type.Kind == request.Kind) is not { } resource)
            return false;
        var key = storage.Keys.Key(resource, request.Namespace, request.Name);
        if (await source.ReadAsync(key, request.Revision, cancellationToken) is not [(byte)'{', ..] json) return false;
        if (!(await storage.Client.PutAsync(key, expected: 0, json, lease: 0, cancellationToken)).Written) return false;
        await storage.Served.CatchUpAsync(cancellationToken);
        return true;
    }

    private async Task<byte[]> ReadAsync(string key, long revision, CancellationToken cancellationToken)
    {
        if (_values.TryGetValue((key, revision), out var known)) return known;
        try
        {
            var (stored, _) = await storage.Client.GetAsync(key, revision, cancellationToken);
            return _values[(key, revision)] = stored?.Value.ToByteArray() ?? [];
        }
        catch (RpcException e) when (e.StatusCode == StatusCode.OutOfRange)
        {
            return [];
        }
    }
}
