using System.Text.Json.Nodes;
using System.Text.Json.Schema;
using System.Text.Json.Serialization.Metadata;
using System.Text.RegularExpressions;
using Mono.Cecil;
using Mono.Cecil.Cil;

namespace MiniKube.Architecture.Tests.Surface;

/// <summary>Lists the members of the reports that scripts read. A report that the programs do not have gets no entries.</summary>
internal static partial class ReportMembers
{
    /// <summary>The reports that are records, each with its serializer's context, and the property of that context.</summary>
    private static readonly (string Report, string Program, string Context, string Root)[] Serialized =
    [
        ("mk rehearse: report.json", "mk", "RehearsalReportJson", "RehearsalReport"),
        ("mk drill run: drills.json", "mk", "DrillJson", "IReadOnlyListDrillReport"),
        ("mk trace -o json", "mk", "TraceJson", "TraceView"),
        ("mk mystery list -o json", "mk", "MysteryJson", "ListListedMystery"),
        ("mk mystery status -o json", "mk", "MysteryJson", "MysteryView"),
        ("mk-store backups --write-out json", "mk-store", "BackupJson", "IReadOnlyListBackupRecord"),
        ("mk-store inspect --write-out json", "mk-store", "ReportJson", "IReadOnlyListMemberReport"),
        ("mk-store: /leadership", "mk-store", "HealthJson", "LeadershipReport"),
        ("mk-kubelet: /stats/summary", "mk-kubelet", "SummaryJson", "Summary"),
    ];

    /// <summary>The reports that a class writes name by name.</summary>
    private static readonly (string Report, string Program, string Writer)[] Written =
    [
        ("mk explore: junit.xml", "mk", "JUnitReport"),
        ("mk drill -o json", "mk", "DrillDocuments"),
        ("mk watch -o json", "mk", "ViewDocument"),
        ("mk version -o json", "mk", "VersionCommand"),
        ("mk-store snapshot status --write-out json", "mk-store", "SnapshotStatus"),
    ];

    /// <param name="fileOf">Returns the assembly of a program.</param>
    public static IEnumerable<Entry> Of(Func<string, string> fileOf) =>
    [
        .. Serialized.SelectMany(r => Entries(r.Report, OfRecord(fileOf(r.Program), r.Context, r.Root))),
        .. Written.SelectMany(r => Entries(r.Report, OfWriter(fileOf(r.Program), r.Writer))),
    ];

    private static IEnumerable<Entry> Entries(string report, List<string> members) =>
        members.Count == 0 ? [] : members.Prepend("").Select(member => new Entry(report, member));

    private static List<string> OfRecord(string assembly, string context, string root)
    {
        using var module = ModuleDefinition.ReadModule(assembly);
        if (module.Types.SingleOrDefault(type => type.Name == context) is not { } declared) return [];

        var type = BuiltAssembly.Load(assembly).GetType(declared.FullName, throwOnError: true)!;
        var serializer = type.GetProperty("Default")!.GetValue(null);
        if (type.GetProperty(root)?.GetValue(serializer) is not JsonTypeInfo shape) return [];

        return [.. Flatten(shape.GetJsonSchemaAsNode(), "", [])];
    }

    /// <summary>Returns the path of each member as jq writes it, with its JSON type, or with each value of an enum.</summary>
    /// <param name="around">The schemas that contain this one. A record may contain itself.</param>
    private static IEnumerable<string> Flatten(JsonNode? node, string path, JsonObject[] around)
    {
        if (node is not JsonObject schema || around.Contains(schema)) return [path];
        if ((string?)schema["$ref"] is { } pointer) return Flatten(Resolve(schema.Root, pointer), path, around);

        JsonObject[] parents = [.. around, schema];
        if (schema["properties"] is JsonObject members) return members.SelectMany(m => Flatten(m.Value, $"{path}.{m.Key}", parents));
        if ((schema["items"] ?? schema["additionalProperties"]) is { } item) return Flatten(item, $"{path}[]", parents);
        if (schema["enum"] is JsonArray values) return values.OfType<JsonNode>().Select(value => $"{path} = {value}");

        // A number may also be read from a string, and most members may be null.
        var type = schema["type"] is JsonArray several ? several.Last(t => (string?)t != "null") : schema["type"];
        return [$"{path}: {type ?? "any"}"];
    }

    private static JsonNode? Resolve(JsonNode root, string pointer) =>
        pointer.Split('/').Skip(1).Aggregate((JsonNode?)root, (node, member) => node?[member]);

    /// <summary>A name is listed with its method, because several parts of a report may have it.</summary>
    private static List<string> OfWriter(string assembly, string writer)
    {
        using var module = ModuleDefinition.ReadModule(assembly);
        return
        [
            .. from method in module.Types.Where(type => type.Name == writer).SelectMany(Literals.MethodsOf)
               from text in Literals.In(method.Body.Instructions.Where(step => !IsCompared(step)))
               from name in MemberName().Matches(text)
               select $"{name.Value} in {Literals.SourceName(method)}",
        ];
    }

    private static bool IsCompared(Instruction step) => step.Next?.Operand is MethodReference { Name: "op_Equality" };

    /// <summary>A member of JSON, or an element or attribute of XML.</summary>
    [GeneratedRegex("""^[a-z][A-Za-z]+$|(?<=<)[a-z][\w-]*|\w+(?==")""")]
    private static partial Regex MemberName();
}
