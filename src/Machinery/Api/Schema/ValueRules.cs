using MiniKube.Machinery.Api.Patterns;

namespace MiniKube.Machinery.Api.Schema;

/// <summary>What a schema demands of a value beyond its type. Numbers are null where there is no bound.</summary>
public sealed record ValueRules
{
    /// <summary>No demands.</summary>
    public static ValueRules None { get; } = new();

    /// <summary>The closed set of values, in the order of messages: strings as they are, anything else as JSON.</summary>
    public IReadOnlyList<string>? Enum { get; init; }

    /// <summary>The same values in a structural schema, where <c>1</c> is not <c>"1"</c> and the order of members does not count.</summary>
    internal IReadOnlyList<(bool IsText, string Text)>? TypedEnum { get; init; }

    public double? Minimum { get; init; }

    public bool ExclusiveMinimum { get; init; }

    public double? Maximum { get; init; }

    public bool ExclusiveMaximum { get; init; }

    public decimal? MultipleOf { get; init; }

    public long? MinLength { get; init; }

    public long? MaxLength { get; init; }

    public ValuePattern? Pattern { get; init; }

    public long? MinItems { get; init; }

    public long? MaxItems { get; init; }

    public bool UniqueItems { get; init; }

    public long? MinProperties { get; init; }

    public long? MaxProperties { get; init; }

    public IReadOnlyList<SchemaNode> AllOf { get; init; } = [];

    public IReadOnlyList<SchemaNode> AnyOf { get; init; } = [];

    public IReadOnlyList<SchemaNode> OneOf { get; init; } = [];

    public SchemaNode? Not { get; init; }
}
