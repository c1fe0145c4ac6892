using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Serialization;

namespace MiniKube.Machinery.Api.Meta;

/// <summary>Base of every wire record. Members this build does not know are kept and written back, so an update from an
/// older component loses nothing. Records compare by reference in their lists and maps.</summary>
public abstract record ApiRecord
{
    [JsonExtensionData]
    public Dictionary<string, JsonElement>? UnknownFields { get; set; }

    /// <summary>The properties that have a JSON name, by position. Only for the code that <c>src/Generator</c> writes. It is an indexer
    /// because a method could not set init-only properties.</summary>
    [IndexerName("GeneratedMember")]
    protected virtual object? this[uint index]
    {
        get => throw new ArgumentOutOfRangeException(nameof(index));
        init => throw new ArgumentOutOfRangeException(nameof(index));
    }

    /// <summary>One accessor serves all records, because ReadyToRun does not precompile such methods.</summary>
    [UnsafeAccessor(UnsafeAccessorKind.Method, Name = "set_GeneratedMember")]
    internal static extern void InitMember(ApiRecord record, uint index, object? value);

    internal object? GetMember(uint index) => this[index];
}

/// <summary>A top-level object: it has a kind and standard metadata.</summary>
public interface IKubeObject
{
    string? ApiVersion { get; }

    string? Kind { get; }

    ObjectMeta? Metadata { get; }
}

/// <summary>A list of objects as the API returns it.</summary>
public interface IKubeList<out T>
{
    ListMeta? Metadata { get; }

    IReadOnlyList<T> Items { get; }
}
