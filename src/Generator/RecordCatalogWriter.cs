using static MiniKube.Generator.SourceCode;

namespace MiniKube.Generator;

/// <summary>Writes the <c>RecordCatalogAttribute</c> of an assembly.</summary>
internal static class RecordCatalogWriter
{
    public static string Write(IReadOnlyList<RecordModel> records, IEnumerable<string> namedTypes)
    {
        var types = records.SelectMany(record => record.Members, (_, member) => member.Type).Distinct().ToList();
        var numbers = types.Index().ToDictionary(type => type.Item, type => type.Index);
        var collections = types.SelectMany(type => type.Collections()).Distinct()
            .Select(type => (Literal(type.RuntimeName), $"{(type.IsList ? "ListOf" : "DictionaryOf")}<{type.Item!.Code}>()"));
        return $$"""
            {{Header}}
            using System;
            using System.Runtime.CompilerServices;
            using MiniKube.Machinery.Api;

            [assembly: GeneratedRecords]

            file sealed class GeneratedRecords : MiniKube.Machinery.Api.Records.RecordCatalogAttribute
            {
                protected override Type[] ListNamedTypes() =>
                [
                    {{Lines(8, namedTypes.Distinct(StringComparer.Ordinal).Select(type => $"typeof({type}),"))}}
                ];

            {{Lookup("object", "FindRecord", "string", [.. records.Select(r => (Literal(r.Type.RuntimeName), Shape(r, numbers)))])}}

            {{Lookup("object", "FindCollection", "string", [.. collections])}}

            {{Lookup("Type", "FindType", "int", [.. types.Select((type, i) => ($"{i}", $"typeof({type.Code})"))])}}
            }
            """;
    }

    /// <summary>Each result has its own method, because the runtime loads all types that a method names before it runs it.</summary>
    private static string Lookup(string result, string name, string key, IReadOnlyList<(string Key, string Value)> cases) => $$"""
            protected override {{result}} {{name}}({{key}} key)
            {
                switch (key)
                {
                    {{Lines(12, cases.Select((c, i) => $"case {c.Key}: return {name}{i}();"))}}
                    default: return null;
                }
            }

            {{Lines(4, cases.Select((c, i) => $"[MethodImpl(MethodImplOptions.NoInlining)] {result} {name}{i}() => {c.Value};"))}}
        """;

    private static string Shape(RecordModel record, Dictionary<TypeModel, int> numbers) => $"""
        RecordOf(
                typeof({record.Type.Code}),
                static () => new {record.Type.Code}(),
                {Literal(string.Join('\n', record.Members.Select(m => $"{m.Name}\t{m.PropertyName}\t{numbers[m.Type]}")))},
                static () =>
                [
                    {Lines(12, record.Members.Select(m => m.Attributes.Length == 0 ? "null," : $"{m.Attributes}, null,"))}
                ])
        """;
}
