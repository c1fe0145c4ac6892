using System.Globalization;
using System.Text.Json;
using MiniKube.Machinery.Api;
using MiniKube.Machinery.Api.Catalogue;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Records;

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
    /// <exception cref="JsonException">The text is not an object or not valid Unicode, or its version, owners or finalizers are longer
    /// than those of any stored object.</exception>
    public static PartialObject Read(ResourceType resource, ReadOnlySpan<byte> json)
    {
        // A JsonDocument can take many times the memory of its text.
        var reader = new Utf8JsonReader(json, ApiJson.Reading);
        if (!reader.Read() || reader.TokenType != JsonTokenType.StartObject) throw new JsonException("expected an object");
        try
        {
            ObjectMeta? metadata = null;
            while (NextMember(ref reader) is { } member)
            {
                if (member == "metadata" && reader.TokenType == JsonTokenType.StartObject) metadata = ReadMetadata(ref reader, json);
                else reader.Skip();
            }

            return new PartialObject(resource, metadata ?? new ObjectMeta());
        }
        catch (InvalidOperationException e)
        {
            throw new JsonException($"invalid metadata: {e.Message}", e);
        }
    }

    private static ObjectMeta ReadMetadata(ref Utf8JsonReader reader, ReadOnlySpan<byte> json)
    {
        var metadata = new ObjectMeta();
        while (NextMember(ref reader) is { } member)
        {
            metadata = (member, reader.TokenType) switch
            {
                ("namespace", JsonTokenType.String) => metadata with { Namespace = SharedValues.Of(reader.GetString()) },
                ("name", JsonTokenType.String) => metadata with { Name = SharedValues.Of(reader.GetString()) },
                ("uid", JsonTokenType.String) => metadata with { Uid = SharedValues.Of(reader.GetString()) },
                ("resourceVersion", JsonTokenType.String) when reader.ValueSpan.Length > ObjectHead.LongestText =>
                    throw new JsonException(ResponseLimits.VersionBytes.Refuse("the resource version is too long")),
                ("resourceVersion", JsonTokenType.String) => metadata with { ResourceVersion = SharedValues.Of(reader.GetString()) },
                ("deletionTimestamp", JsonTokenType.String) => metadata with { DeletionTimestamp = TimeIn(reader.GetString()!) },
                ("ownerReferences", JsonTokenType.StartArray) => metadata with { OwnerReferences = OwnersIn(ReadValue(ref reader, json)) },
                ("finalizers", JsonTokenType.StartArray) => metadata with { Finalizers = FinalizersIn(ReadValue(ref reader, json)) },
                _ => metadata,
            };
            reader.Skip();
        }

        return metadata;
    }

    private static Time? TimeIn(string text)
    {
        if (text.Length == 0) return null;
        return DateTimeOffset.TryParse(text, CultureInfo.InvariantCulture, out var time) ? time : DateTimeOffset.UnixEpoch;
    }

    private static OwnerReference[] OwnersIn(ReadOnlySpan<byte> list)
    {
        List<OwnerReference> owners = [];
        var reader = new Utf8JsonReader(list, ApiJson.Reading);
        reader.Read();
        try
        {
            while (reader.Read() && reader.TokenType != JsonTokenType.EndArray)
            {
                if (reader.TokenType == JsonTokenType.Null) continue;
                var json = ReadValue(ref reader, list);
                if (JsonValues.Exceed(json, JsonValues.Few)) return [];
                var owner = ApiJson.Deserialize<OwnerReference>(json);
                if (owner.Name.Length == 0) return [];
                owners.Add(owner with { UnknownFields = null });
            }
        }
        catch (JsonException)
        {
            return [];
        }

        return SharedValues.List(owners.ToArray());
    }

    private static string[] FinalizersIn(ReadOnlySpan<byte> list)
    {
        List<string> finalizers = [];
        var reader = new Utf8JsonReader(list, ApiJson.Reading);
        reader.Read();
        while (reader.Read())
        {
            if (reader.TokenType == JsonTokenType.String) finalizers.Add(reader.GetString()!);
            else reader.Skip();
        }

        return SharedValues.List(finalizers.ToArray());
    }

    /// <summary>Moves to the value of the next member and returns its name. Null at the end of the object.</summary>
    private static string? NextMember(ref Utf8JsonReader reader)
    {
        if (!reader.Read() || reader.TokenType != JsonTokenType.PropertyName) return null;
        var name = reader.GetString();
        reader.Read();
        return name;
    }

    private static ReadOnlySpan<byte> ReadValue(scoped ref Utf8JsonReader reader, ReadOnlySpan<byte> json)
    {
        var start = (int)reader.TokenStartIndex;
        reader.Skip();
        return reader.BytesConsumed - start <= ApiLimits.ObjectBytes
            ? json[start..(int)reader.BytesConsumed]
            : throw new JsonException(
                ResponseLimits.OwnerBytes.Refuse($"the owner references or finalizers are longer than {ApiLimits.ObjectBytes} bytes"));
    }
}
