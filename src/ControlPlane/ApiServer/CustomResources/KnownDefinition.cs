using System.Buffers;
using System.Runtime.CompilerServices;
using System.Text.Json;
using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Records;
using MiniKube.Machinery.Api.Types.ApiExtensions;

namespace MiniKube.ControlPlane.ApiServer.CustomResources;

/// <summary>A definition without its schemas and managed fields, which are most of its size.</summary>
internal sealed record KnownDefinition(StoredObject Stored, CustomResourceDefinition Object)
{
    /// <summary>Several loops follow the definitions. Each stored object is parsed once for all of them.</summary>
    private static readonly ConditionalWeakTable<StoredObject, Lazy<KnownDefinition?>> Parsed = [];

    public string Name => Stored.Name;

    public CustomResourceDefinitionSpec Spec => Object.Spec!;

    /// <summary>The definitions of a snapshot, in the order of their names. Those that cannot be served whatever happens (no names, no
    /// storage version) are left out: only another program can have written them.</summary>
    public static IReadOnlyList<KnownDefinition> All(ObjectSnapshot snapshot) =>
        [.. snapshot.Items.Range().Select(Of).OfType<KnownDefinition>()];

    public static KnownDefinition? Of(StoredObject stored) => Parsed.GetValue(stored, s => new(() => Parse(s))).Value;

    /// <summary>Parses the stored object again. Empty if the version has no schema.</summary>
    /// <exception cref="StatusException">500: another program has stored a schema that cannot be decoded.</exception>
    public JSONSchemaProps ReadSchema(string version)
    {
        try
        {
            return ApiJson.Deserialize<CustomResourceDefinition>(Stored.Json).Spec!.Versions
                .First(v => v.Name == version).Schema?.OpenAPIV3Schema ?? new JSONSchemaProps();
        }
        catch (JsonException e)
        {
            throw ApiErrors.InternalError($"the server could not properly serve the CR schema of {Name}: {e.Message}", e);
        }
    }

    private static KnownDefinition? Parse(StoredObject stored)
    {
        try
        {
            var definition = ApiJson.Deserialize<CustomResourceDefinition>(WithoutLargeMembers(stored.Json));
            return definition.Spec is { Names: not null } spec && spec.Versions.Any(v => v.Storage) ? new(stored, definition) : null;
        }
        catch (JsonException)
        {
            return null;
        }
    }

    /// <summary>Replaces <c>metadata.managedFields</c> and <c>spec.versions[*].schema</c> by null.</summary>
    private static ReadOnlySpan<byte> WithoutLargeMembers(ReadOnlySpan<byte> json)
    {
        var result = new ArrayBufferWriter<byte>(1024);
        var reader = new Utf8JsonReader(json, ApiJson.Reading);
        int copied = 0;
        while (reader.Read())
        {
            if (reader is not { TokenType: JsonTokenType.PropertyName, CurrentDepth: 2 or 4 }
                || !reader.ValueTextEquals(reader.CurrentDepth == 2 ? "managedFields"u8 : "schema"u8))
                continue;
            result.Write(json[copied..(int)reader.BytesConsumed]);
            result.Write("null"u8);
            reader.Skip();
            copied = (int)reader.BytesConsumed;
        }
        result.Write(json[copied..]);
        return result.WrittenSpan;
    }
}
