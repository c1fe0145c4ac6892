using System.Text.Json.Nodes;
using MiniKube.Machinery.Api.Schema;

namespace MiniKube.Machinery.Api.Apply;

/// <summary>How a value merges. <c>default</c> is a value the schema does not know, which is owned as a whole.</summary>
/// <param name="IsRequired">The value is a member that is always there.</param>
internal readonly record struct Shape(SchemaNode? Node, bool IsRequired = false)
{
    /// <summary>What a structural schema leaves open merges member by member, at any depth.</summary>
    private bool IsOpen => Node is { Type: SchemaType.Any, IsStructural: true };

    public bool IsMapping => Node is { Type: SchemaType.Object or SchemaType.Map, MapType: not MapType.Atomic } || IsOpen;

    public bool IsSet => Node?.ListType == ListType.Set;

    /// <summary>A list whose elements have owners of their own. Every other list has one owner, and is replaced as a whole.</summary>
    public bool MergesElements => Node?.ListType is ListType.Set or ListType.Map;

    /// <summary>Whether a member is named by the schema, not by the user.</summary>
    public bool Declares(string name) => Node?.Type == SchemaType.Object && Node.Find(name) is not null;

    public Shape Member(string name)
    {
        if (IsOpen) return this;
        if (Node?.Type == SchemaType.Map) return new Shape(Node.Element);
        if (Node?.Find(name) is { } field) return new Shape(field.Node, field.Required && field.Zero != Zero.Omitted);
        return Node?.PreservesUnknown == true ? new Shape(SchemaNode.Open) : default;
    }

    public Shape Element => new(Node?.Element);

    /// <summary>The step to an element of a keyed list or set; null for an element without its keys.</summary>
    public string? StepTo(JsonNode? element) => IsSet ? PathSteps.Value(element) : PathSteps.Key(element, Node!);
}
