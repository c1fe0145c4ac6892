using System.Runtime.CompilerServices;
using Microsoft.Extensions.Logging;
using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.ControlPlane.ApiServer.Objects.Protections;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.ControlPlane.ApiServer.Storage.Encryption;
using Mvccpb;

namespace MiniKube.ControlPlane.ApiServer.Storage.Cache;

/// <summary>Cached objects of custom resources are pruned and defaulted by their first reader. One loop feeds all caches, and if it did
/// that for every version, a few large objects would delay the changes of all other resources by minutes.</summary>
internal static class DeferredObjects
{
    private const int LargeBytes = 16 * 1024;

    /// <summary>The caches of all versions get the same value, which is decrypted and scanned once.</summary>
    private static readonly ConditionalWeakTable<KeyValue, Scanned> Shared = new();

    private sealed record Scanned(Plaintext Plain, IReadOnlyDictionary<string, string> Labels, int WeightedSize);

    /// <param name="tail">The key after the resource's folder.</param>
    public static StoredObject Of(ResourceDescriptor resource, string tail, KeyValue kv, StoreEncryption encryption, ILogger log)
    {
        if (!Shared.TryGetValue(kv, out Scanned? scanned))
        {
            Plaintext plain = encryption.Decrypt(resource, kv);
            Shared.TryAdd(kv, scanned = new Scanned(plain, ObjectCodec.Labels(plain.Value.Span), ObjectWeight.SizeOf(plain.Value.Span)));
        }
        var (value, revision) = (scanned.Plain.Value, kv.ModRevision);
        bool wasRead = false; // only an object that has grown much is read again
        return new(tail, resource.Namespaced, revision, scanned.Labels, value.Length, ReadInTurn)
        {
            EncryptionKey = scanned.Plain.Key,
            WeightedSize = scanned.WeightedSize,
        };

        (byte[] Json, string[] Fields) ReadInTurn() => value.Length > LargeBytes || Interlocked.Exchange(ref wasRead, true)
            ? LongWork.Decoding.InTurn(tail[..Math.Max(0, tail.IndexOf('/'))], () => Read(resource, tail, value.Span, revision, log))
            : Read(resource, tail, value.Span, revision, log);
    }

    private static (byte[] Json, string[] Fields) Read(ResourceDescriptor resource, string tail, ReadOnlySpan<byte> value, long revision,
        ILogger log)
    {
        try
        {
            byte[] json = ObjectCodec.Read(resource, value, revision).Json;
            return (json, ObjectCodec.Fields(resource, json));
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            // One bad value must not prevent the others from being listed. It is valid JSON, so it is served as it is stored.
            StorageLog.ServedAsStored(log, resource.QualifiedResource, tail, e.GetType().Name); // the message could quote the object
            return (ObjectCodec.Read(resource with { StoredAs = null }, value, revision).Json,
                [.. resource.Strategy.SelectableFields.Select(_ => "")]);
        }
    }
}
