using System.Globalization;
using System.Text.Json;
using MiniKube.Machinery.Api;
using MiniKube.Machinery.Api.Catalogue;
using MiniKube.Machinery.Api.Meta;

namespace MiniKube.Machinery.Client.Rest;

/// <summary>
/// An object of any kind, of which only this is known: who it is, who owns it, its finalizers, and whether it is being deleted.
/// </summary>
public sealed record PartialObject : IKubeObject
{
    private readonly Time? _deletionTimestamp;

    public PartialObject(ResourceType resource, ObjectMeta metadata) => (Resource, Metadata) = (resource, metadata);

    public ResourceType Resource { get; init; }

    public string? ApiVersion => Resource.ApiVersion;

    public string? Kind => Resource.Kind;

    public string Namespace { get; private init; } = "";

    public string Name { get; private init; } = "";

    public string Uid { get; private init; } = "";

    public string ResourceVersion { get; private init; } = "";

    public IReadOnlyList<OwnerReference> Owners { get; private init; } = [];

    public IReadOnlyList<string> Finalizers { get; private init; } = [];

    public bool IsBeingDeleted => _deletionTimestamp is not null;

    /// <summary>Created on each call: storing it would double the size of each object that the garbage collector keeps.</summary>
    public ObjectMeta Metadata
    {
        get => new()
        {
            Namespace = Namespace,
            Name = Name,
            Uid = Uid,
            ResourceVersion = ResourceVersion,
            OwnerReferences = Owners,
            Finalizers = Finalizers,
            DeletionTimestamp = _deletionTimestamp,
        };
        init
        {
            (Namespace, Name, Uid) = (value.Namespace ?? "", value.Name ?? "", value.Uid ?? "");
            (ResourceVersion, _deletionTimestamp) = (value.ResourceVersion ?? "", value.DeletionTimestamp);
            (Owners, Finalizers) = (value.OwnerReferences ?? [], value.Finalizers ?? []);
        }
    }

    internal static ObjectFormat<PartialObject> FormatOf(ResourceType resource) =>
        new(json => Read(resource, json), "PartialObjectMetadata");

    /// <summary>Reads an object in JSON, whole or partial. Malformed metadata is ignored, because the object exists nevertheless. If one of
    /// its owners is malformed, the object has none, so that it is not garbage collected.</summary>
    /// <exception cref="JsonException">The text is not an object, or not valid Unicode.</exception>
    public static PartialObject Read(ResourceType resource, ReadOnlySpan<byte> json)
    {
        var reader = new Utf8JsonReader(json, ApiJson.Reading);
        using var document = JsonDocument.ParseValue(ref reader);
        try
        {
            return new PartialObject(resource, MetadataIn(Member(document.RootElement, "metadata", JsonValueKind.Object)));
        }
        catch (InvalidOperationException e)
        {
            throw new JsonException($"invalid metadata: {e.Message}", e);
        }
    }

    private static ObjectMeta MetadataIn(JsonElement? metadata) =>
        new()
        {
            Namespace = SharedValues.Of(Text(metadata, "namespace")),
            Name = SharedValues.Of(Text(metadata, "name")),
            Uid = SharedValues.Of(Text(metadata, "uid")),
            ResourceVersion = SharedValues.Of(Text(metadata, "resourceVersion")),
            OwnerReferences = OwnersIn(Member(metadata, "ownerReferences", JsonValueKind.Array)),
            Finalizers = SharedValues.List([.. Elements(Member(metadata, "finalizers", JsonValueKind.Array))
                .Where(f => f.ValueKind == JsonValueKind.String)
                .Select(f => f.GetString()!)]),
            DeletionTimestamp = TimeIn(Text(metadata, "deletionTimestamp")),
        };

    private static Time? TimeIn(string text)
    {
        if (text.Length == 0) return null;
        return DateTimeOffset.TryParse(text, CultureInfo.InvariantCulture, out var time) ? time : DateTimeOffset.UnixEpoch;
    }

    private static IReadOnlyList<OwnerReference> OwnersIn(JsonElement? list)
    {
        try
        {
            var owners = Elements(list).Where(o => o.ValueKind != JsonValueKind.Null).Select(ApiJson.FromElement<OwnerReference>);
            IReadOnlyList<OwnerReference> all = SharedValues.List([.. owners.Select(o => o with { UnknownFields = null })]);
            return all.Any(o => string.IsNullOrEmpty(o.Name)) ? [] : all;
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
