using System.Security.Cryptography;
using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.ControlPlane.ApiServer.Storage.Encryption;
using Mvccpb;

namespace MiniKube.ControlPlane.ApiServer.Storage.Cache;

/// <summary>Values that cannot be decoded or decrypted.</summary>
public sealed partial class KindCache
{
    /// <summary>The number of objects that cannot be decrypted.</summary>
    public int UnreadableCount => _contents?.Unreadable.Count ?? 0;

    /// <summary>The number of objects whose <see cref="StoredObject.EncryptionKey"/> meets the condition.</summary>
    public int CountByKey(Func<string, bool> condition) => _contents?.Items.Range().Count(o => condition(o.EncryptionKey)) ?? 0;

    /// <inheritdoc cref="UnreadableObjects.RequireNone"/>
    internal void RequireReadable(string ns, string? name) => _contents?.Unreadable.RequireNone(ns, name);

    /// <summary>Whether an object that could not be decrypted can be decrypted now.</summary>
    internal async Task<bool> HasGainedKeyAsync()
    {
        if (_contents?.Unreadable is not { Count: > 0 } unreadable) return false;
        await _encryption.FetchKeysAsync(Resource, unreadable.Values);
        return unreadable.Values.Any(kv => TryDecode(kv).Object is not null);
    }

    /// <summary>A value that is not valid is omitted. One that cannot be decrypted is unreadable: it is probably a valid object.</summary>
    /// <param name="listed">The objects that have been read so far, while the cache is being filled.</param>
    private Decoded Decode(KeyValue kv, int listed = 0)
    {
        Decoded decoded = TryDecode(kv, listed);
        if (decoded.Error is not { } error) return decoded;
        Interlocked.Increment(ref _decodeErrors);
        if (decoded.IsUnreadable) StorageLog.Undecryptable(_log, kv.Key.ToStringUtf8(), error);
        else StorageLog.Undecodable(_log, kv.Key.ToStringUtf8(), error);
        return decoded;
    }

    private Decoded TryDecode(KeyValue kv, int listed = 0)
    {
        try
        {
            if (Resource.IsCustom) return new Decoded(DeferredObjects.Of(Resource, Tail(kv), kv, _encryption, _log), null, false);
            Plaintext plain = _encryption.Decrypt(Resource, kv);
            ReadOnlyMemory<byte> value = ForeignValues.ToOwnForm(Resource, plain.Value);
            StoredObject obj = ObjectCodec.Decode(Resource, Tail(kv), value.Span, kv.ModRevision, plain.Key);
            obj = Keep?.Invoke(obj, value.Span, Twin?.Invoke(this)?.Objects?.Find(obj.Key), Math.Max(Count, listed)) ?? obj;
            return new Decoded(obj, null, false);
        }
        catch (CryptographicException e)
        {
            return new Decoded(null, e.Message, IsUnreadable: true);
        }
        catch (Exception e)
        {
            // Any exception: one bad value must not prevent the others from being served.
            return _encryption.Covers(Resource)
                ? new Decoded(null, "the result is not a valid object", IsUnreadable: true)
                : new Decoded(null, e.Message, IsUnreadable: false);
        }
    }

    /// <summary>An object has become unreadable, or no longer is. No event can tell that, so the watches that could include the object end,
    /// and no watch can be resumed from an earlier revision: their clients list again. Guarded by the gate.</summary>
    private Contents Interrupt(Contents contents, string key, long revision, Decoded decoded, KeyValue kv)
    {
        _window.Reset(revision);
        CacheWatcher[] affected = [.. _watchers.All.Where(w => UnreadableObjects.IsInScope(key, w.Filter.Namespace, w.Filter.Name))];
        foreach (CacheWatcher watcher in affected)
        {
            watcher.End();
            _watchers.Remove(watcher);
        }
        return new Contents(decoded.Object is { } obj ? contents.Items.With(obj) : contents.Items.Without(key), revision,
            decoded.IsUnreadable ? contents.Unreadable.With(key, kv) : contents.Unreadable.Without(key));
    }

    private readonly record struct Decoded(StoredObject? Object, string? Error, bool IsUnreadable);
}
