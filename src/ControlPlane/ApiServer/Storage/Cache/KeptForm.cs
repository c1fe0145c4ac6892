using MiniKube.ControlPlane.ApiServer.Objects;

namespace MiniKube.ControlPlane.ApiServer.Storage.Cache;

/// <summary>Returns what a cache keeps for an object that it has decoded. Readers must see no difference.</summary>
/// <param name="value">What <paramref name="whole"/> was decoded from.</param>
/// <param name="twin">The object of this key in another cache of the same stored objects, if any.</param>
/// <param name="objects">How many objects the cache has, or has read so far.</param>
public delegate StoredObject KeptForm(StoredObject whole, ReadOnlySpan<byte> value, StoredObject? twin, int objects);
