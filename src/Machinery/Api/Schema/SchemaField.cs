using System.Text.Json.Nodes;

namespace MiniKube.Machinery.Api.Schema;

/// <summary>One named member of an object type.</summary>
public sealed class SchemaField
{
    private long _defaultBytes;

    /// <summary>The JSON name.</summary>
    public required string Name { get; init; }

    public required SchemaNode Node { get; init; }

    /// <summary>The index among the fields of a record; in a structural schema, among those that are required.</summary>
    internal int Position { get; init; }

    /// <summary>Protobuf field number; 0 where there is none.</summary>
    public int Number { get; init; }

    /// <summary>Protobuf number of the embedded message in which <see cref="Number"/> counts; 0 for the message itself.</summary>
    public int Inside { get; init; }

    public bool Required { get; init; }

    /// <summary><see cref="Zero.ByType"/> only for required strings, which validation refuses if they are empty, and for members of
    /// structural schemas.</summary>
    public Zero Zero { get; init; }

    /// <summary>Strategic merge: the member that tells elements apart; null where the list is replaced or holds scalars.</summary>
    public string? MergeKey { get; init; }

    /// <summary>Strategic merge: lists are merged instead of replaced.</summary>
    public bool PatchMerges { get; init; }

    /// <summary>Strategic merge: members that the patch does not name are cleared (unions).</summary>
    public bool PatchRetainsKeys { get; init; }

    /// <summary>Strategic merge: an object is replaced as a whole.</summary>
    public bool PatchReplaces { get; init; }

    /// <summary>
    /// What defaulting writes where the member is absent, or null. For comparison only; never to be changed or added to a document.
    /// </summary>
    public JsonNode? Default { get; init; }

    /// <summary>About the length of the default as JSON, with the name.</summary>
    internal long DefaultBytes => _defaultBytes > 0 ? _defaultBytes : _defaultBytes = Name.Length + 4 + JsonExtent.Of(Default).Bytes;

    public string? Doc { get; init; }

    public override string ToString() => $"{Name}: {Node}";
}
