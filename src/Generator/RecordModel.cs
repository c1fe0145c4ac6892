using Microsoft.CodeAnalysis;

namespace MiniKube.Generator;

/// <summary>What the catalog says about a record. Models hold no symbols and compare by value, so that the compiler can tell when an edit
/// has changed none of them.</summary>
internal sealed record RecordModel(TypeModel Type, IReadOnlyList<MemberModel> Members)
{
    private const string JsonName = "JsonPropertyNameAttribute";

    public static RecordModel Of(INamedTypeSymbol record) => new(TypeModel.Of(record), [.. JsonProperties(record).Select(MemberOf)]);

    public static IEnumerable<IPropertySymbol> JsonProperties(INamedTypeSymbol record) =>
        record.Properties().Where(property => property.Attribute(JsonName) is { ConstructorArguments: [{ Value: string }] });

    public bool Equals(RecordModel? other) => Type == other?.Type && Members.SequenceEqual(other.Members);

    public override int GetHashCode() => Type.GetHashCode();

    private static MemberModel MemberOf(IPropertySymbol property) => new(
        (string)property.Attribute(JsonName)!.ConstructorArguments[0].Value!, property.Name, TypeModel.Of(property.Type),
        string.Join(", ", property.GetAttributes().Where(IsOfSchema).Select(SourceCode.Code)));

    private static bool IsOfSchema(AttributeData attribute) => attribute.AttributeClass?.ContainingNamespace?.Name == "Api";
}

/// <param name="Attributes">The expressions that create the attributes of the schema.</param>
internal sealed record MemberModel(string Name, string PropertyName, TypeModel Type, string Attributes);

/// <param name="Item">Null unless the type is a list or a dictionary.</param>
internal sealed record TypeModel(string Code, string RuntimeName, TypeModel? Item, bool IsList)
{
    public static TypeModel Of(ITypeSymbol type)
    {
        var item = type is INamedTypeSymbol { Name: "IReadOnlyList" or "IReadOnlyDictionary", TypeArguments: [.., var last] } ? last : null;
        return new TypeModel(type.Code(), type.RuntimeName(), item is null ? null : Of(item), type.Name == "IReadOnlyList");
    }

    /// <summary>This type if it is a collection, and the collections within it.</summary>
    public IEnumerable<TypeModel> Collections() => Item is null ? [] : Item.Collections().Prepend(this);
}
