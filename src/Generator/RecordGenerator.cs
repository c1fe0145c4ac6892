using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using static MiniKube.Generator.SourceCode;

namespace MiniKube.Generator;

/// <summary>Gives each <c>ApiRecord</c> an indexer for its members, and its assembly a catalog.</summary>
[Generator]
internal sealed class RecordGenerator : IIncrementalGenerator
{
    private const string Base = "ApiRecord";

    public void Initialize(IncrementalGeneratorInitializationContext context)
    {
        var types = context.SyntaxProvider.CreateSyntaxProvider(
            (node, _) => node is RecordDeclarationSyntax { BaseList: not null } or RecordDeclarationSyntax { AttributeLists.Count: > 0 },
            (found, token) => (INamedTypeSymbol)found.SemanticModel.GetDeclaredSymbol(found.Node, token)!);
        var records = types.Where(IsRecord);
        context.RegisterSourceOutput(records.Select((record, _) => Indexer(record)).Collect(), (output, indexers) =>
        {
            if (!indexers.IsEmpty) output.AddSource("Records.g.cs", Lines(0, indexers.Distinct(StringComparer.Ordinal).Prepend(Header)));
        });

        var models = records.SelectMany((record, _) => Instances(record).Select(RecordModel.Of)).Collect();
        var named = types.Where(IsNamed).Select((type, _) => type.Code()).Collect();
        context.RegisterSourceOutput(models.Combine(named), (output, all) =>
        {
            if (!all.Left.IsEmpty) output.AddSource("RecordCatalog.g.cs", RecordCatalogWriter.Write([.. all.Left.Distinct()], all.Right));
        });
    }

    private static bool IsRecord(INamedTypeSymbol type) => type.SelfAndBases().Skip(1).Any(parent => parent.Name == Base);

    private static bool IsNamed(INamedTypeSymbol type) =>
        (type.Attribute("ApiTypeAttribute") ?? type.Attribute("ApiKindAttribute")) is not null;

    /// <summary>A generic record, such as a list, is described once for each of the other records in its namespace.</summary>
    private static IEnumerable<INamedTypeSymbol> Instances(INamedTypeSymbol record) => record.Arity == 1
        ? record.ContainingNamespace.GetTypeMembers().Where(type => type.Arity == 0 && IsRecord(type)).Select(t => record.Construct(t))
        : [record];

    private static string Indexer(INamedTypeSymbol record)
    {
        if (record is not { BaseType.Name: Base, ContainingType: null, Arity: <= 1 })
            return $"#error {record} must derive directly from {Base}, must not be nested, and can have at most one type parameter";
        var properties = RecordModel.JsonProperties(record).ToList();
        return properties.Count == 0 ? "" : $$"""
            namespace {{record.ContainingNamespace}}
            {
                partial record {{record.ToDisplayString(SymbolDisplayFormat.MinimallyQualifiedFormat)}}
                {
                    protected override object this[uint index]
                    {
                        get
                        {
                            switch (index)
                            {
                                {{Lines(20, properties.Select((p, i) => $"case {i}: return @{p.Name};"))}}
                                default: return null;
                            }
                        }
                        init
                        {
                            switch (index)
                            {
                                {{Lines(20, properties.Select((p, i) => $"case {i}: @{p.Name} = {ValueAs(p.Type)}; return;"))}}
                            }
                        }
                    }
                }
            }
            """;
    }

    private static string ValueAs(ITypeSymbol type) =>
        type is { IsReferenceType: true } or { OriginalDefinition.SpecialType: SpecialType.System_Nullable_T }
            ? $"({type.Code()})value"
            : $"value is null ? default : ({type.Code()})value";
}
