using System.Text;
using System.Text.Json;
using MiniKube.Machinery.Api.Meta;

namespace MiniKube.Machinery.Api.Records;

/// <summary>
/// Reads many typed objects that are kept in memory: it skips what their user does not need, and equal strings share one instance.
/// </summary>
public sealed class ObjectReader
{
    private const int LongestKnown = 128;

    /// <summary>Short strings after this many bytes of an object are not shared one by one, because there can be 200,000 of them. The lists
    /// and dictionaries that contain them still are.</summary>
    private const int SharedPrefixBytes = 32 * 1024;

    private readonly string?[] _known = new string?[8192];
    private readonly HashSet<Type> _skipped;

    /// <param name="skipped">Record types whose values read as null, alone, in lists and in dictionaries, such as
    /// <see cref="ManagedFieldsEntry"/>. Objects read without them must not be written back as a whole.</param>
    public ObjectReader(params IEnumerable<Type> skipped) => _skipped = [.. skipped];

    /// <summary>Skips managed fields only. An update without them leaves those of the server as they are.</summary>
    public static ObjectReader Default { get; } = new(typeof(ManagedFieldsEntry));

    internal bool UsesSharedValues { get; private init; }

    private Delegate? Keep { get; init; }

    /// <summary>
    /// Reads the same as <see cref="Default"/>, but strings, lists and dictionaries are <see cref="SharedValues"/>. This takes more
    /// time, and much less memory if many objects are alike.
    /// </summary>
    /// <param name="keep">Returns what is kept of an object of this one kind.</param>
    public static ObjectReader Sharing<T>(Func<T, T> keep) => new(typeof(ManagedFieldsEntry)) { UsesSharedValues = true, Keep = keep };

    /// <exception cref="JsonException">The text does not fit the type.</exception>
    public T Read<T>(ReadOnlySpan<byte> utf8)
    {
        var read = (T)ApiJson.Deserialize(utf8, typeof(T), this);
        return Keep is Func<T, T> keep ? keep(read) : read;
    }

    internal bool Skips(Type type) => _skipped.Contains(type);

    /// <summary>
    /// Finds strings that were read before by their hash. Of two strings with the same hash, the later one replaces the earlier.
    /// </summary>
    internal string ReadString(ref Utf8JsonReader reader)
    {
        if (UsesSharedValues && reader.TokenStartIndex > SharedPrefixBytes && reader.ValueSpan.Length <= LongestKnown)
            return reader.GetString()!;
        if (reader.ValueIsEscaped || reader.ValueSpan.Length > LongestKnown) return Share(reader.GetString()!);
        var hash = default(HashCode);
        hash.AddBytes(reader.ValueSpan);
        ref var known = ref _known[(uint)hash.ToHashCode() % (uint)_known.Length];
        var found = known;
        return found is not null && Ascii.Equals(reader.ValueSpan, found) ? found : known = Share(reader.GetString()!);
    }

    private string Share(string text) => UsesSharedValues ? SharedValues.Of(text) : text;
}
