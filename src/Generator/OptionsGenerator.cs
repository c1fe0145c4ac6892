using System.Collections.Immutable;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using static MiniKube.Generator.SourceCode;

namespace MiniKube.Generator;

/// <summary>Writes the <c>OptionsCatalogAttribute</c> of an assembly, with a shape for each record that has flags.</summary>
[Generator]
internal sealed class OptionsGenerator : IIncrementalGenerator
{
    private const string Namespace = "MiniKube.Machinery.Hosting.Options";
    private const string Flag = "FlagAttribute";
    private const string Group = "FlagGroupAttribute";

    public void Initialize(IncrementalGeneratorInitializationContext context)
    {
        var types = context.SyntaxProvider.CreateSyntaxProvider(
            (node, _) => node is TypeDeclarationSyntax type && type.Members.OfType<PropertyDeclarationSyntax>().Any(MayBeFlag),
            (found, token) => Read((INamedTypeSymbol)found.SemanticModel.GetDeclaredSymbol(found.Node, token)!));
        context.RegisterSourceOutput(types.Collect(), Write);
    }

    private static bool MayBeFlag(PropertyDeclarationSyntax property) => property.AttributeLists.SelectMany(list => list.Attributes)
        .Any(attribute => attribute.Name.GetLastToken().Text is "Flag" or "FlagGroup" or Flag or Group);

    private static (string Name, string Shape) Read(INamedTypeSymbol type)
    {
        var properties = type.Properties().Where(p => (p.Attribute(Flag) ?? p.Attribute(Group)) is not null).ToList();
        var members = properties.Select(p => $"new({Literal(p.Name)}, typeof({p.Type.Code()}), {p.Attribute(Flag)?.Code() ?? "null"}),");
        var getters = properties.Select((p, i) => $"{i} => typed.@{p.Name},");
        var setters = properties.Select((p, i) => $"{i} => typed with {{ @{p.Name} = ({p.Type.Code()})value }},");
        return (type.RuntimeName(), $$"""
            new(
                    static () => new {{type.Code()}}(),
                    [
                        {{Lines(12, members)}}
                    ],
                    static (options, index) => options is not {{type.Code()}} typed ? null : index switch
                    {
                        {{Lines(12, getters)}}
                        _ => (object)null,
                    },
                    static (options, index, value) => options is not {{type.Code()}} typed ? null : index switch
                    {
                        {{Lines(12, setters)}}
                        _ => null,
                    })
            """);
    }

    private static void Write(SourceProductionContext context, ImmutableArray<(string Name, string Shape)> found)
    {
        if (found.IsEmpty) return;
        var types = found.Distinct().ToList();
        context.AddSource("OptionsCatalog.g.cs", $$"""
            {{Header}}
            using {{Namespace}};

            [assembly: GeneratedOptions]

            file sealed class GeneratedOptions : OptionsCatalogAttribute
            {
                protected override OptionsShape FindOptions(string name) => name switch
                {
                    {{Lines(8, types.Select((type, i) => $"{Literal(type.Name)} => Options{i}(),"))}}
                    _ => null,
                };

                {{Lines(4, types.Select((type, i) => $"private static OptionsShape Options{i}() => {type.Shape};"))}}
            }
            """);
    }
}
