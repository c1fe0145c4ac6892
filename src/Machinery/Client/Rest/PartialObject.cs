using System.Globalization;
using System.Text.Json;
using MiniKube.Machinery.Api;
using MiniKube.Machinery.Api.Catalogue;
using MiniKube.Machinery.Api.Meta;

namespace MiniKube.Machinery.Client.Rest;

/// <summary>
/// An object of any kind, of which only this is known: who it is, who owns it, its finalizers, and whether it is being deleted.
/// </summary>
public sealed record PartialObject(ResourceType Resource, ObjectMeta Metadata) : IKubeObject
{
    public string? ApiVersion => Resource.ApiVersion;

    public string? Kind => Resource.Kind;

    public IReadOnlyList<OwnerReference> Owners => Metadata.OwnerReferences ?? [];

    public IReadOnlyList<string> Finalizers => Metadata.Finalizers ?? [];

    internal static ObjectFormat<PartialObject> FormatOf(ResourceType resource) =>
        new(json => Read(resource, json), "PartialObjectMetadata");

    /// <summary>Reads an object in JSON, whole or partial. Malformed metadata is ignored, because the object exists nevertheless. If one of
    /// its owners is malformed, the object has none, so that it is not garbage collected.</summary>
    /// <exception cref="JsonException">The text is not an object.</exception>
    public static PartialObject Read(ResourceType resource, ReadOnlySpan<byte> json)
    {
        var reader = new Utf8JsonReader(json, ApiJson.Reading);
        using var document = JsonDocument.ParseValue(ref reader);
        var metadata = Member(document.RootElement, "metadata", JsonValueKind.Object);
        return new PartialObject(resource, new ObjectMeta
        {
            Namespace = Text(metadata, "namespace"),
            Name = Text(metadata, "name"),
            Uid = Text(metadata, "uid"),
            ResourceVersion = Text(metadata, "resourceVersion"),
            OwnerReferences = OwnersIn(Member(metadata, "ownerReferences", JsonValueKind.Array)),
            Finalizers = [.. Elements(Member(metadata, "finalizers", JsonValueKind.Array))
                .Where(f => f.ValueKind == JsonValueKind.String)
                .Select(f => f.GetString()!)],
            DeletionTimestamp = TimeIn(Text(metadata, "deletionTimestamp")),
        });
    }

    private static Time? TimeIn(string text)
    {
        if (text.Length == 0) return null;
        return DateTimeOffset.TryParse(text, CultureInfo.InvariantCulture, out var time) ? time : DateTimeOffset.UnixEpoch;
    }

    private static IReadOnlyList<OwnerReference> OwnersIn(JsonElement? list)
    {
        try
        {
            return [.. Elements(list).Select(o => o.Deserialize(ApiJson.TypeInfo<OwnerReference>())).OfType<OwnerReference>()];
        }
        catch (JsonException)
        {
            return [];
        }
    }

    private static IEnumerable<JsonElement> Elements(JsonElement? list) => list?.EnumerateArray().AsEnumerable() ?? [];

    private static string Text(JsonElement? parent, string name) => Member(parent, name, JsonValueKind.String)?.GetString() ?? "";

    private static JsonElement? Member(JsonElement? parent, string name, JsonValueKind kind) =>
        parent is { ValueKind: JsonValueKind.Object } o && o.TryGetProperty(name, out var value) && value.ValueKind == kind ? value : null;
}
