using MiniKube.ControlPlane.ApiServer.Printing;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.ApiExtensions;
using static MiniKube.ControlPlane.ApiServer.Printing.TableColumns;

namespace MiniKube.ControlPlane.ApiServer.Resources.ApiExtensions;

/// <summary>Rows of CustomResourceDefinitions.</summary>
internal sealed class DefinitionTable : TablePrinter<CustomResourceDefinition>
{
    public override IReadOnlyList<TableColumn> Columns { get; } =
    [
        Name,
        Text("Scope", "Cluster or Namespaced."),
        Text("Versions", "The versions that are served."),
        new("Created At", "date", Description: "When the object was created."),
        Wide("Group", "The API group."),
        Wide("Kind", "The kind of the objects."),
        Wide("ShortNames", "The short names of the resource."),
        new("Established", "boolean", Priority: 1, Description: "Whether the resource is served."),
    ];

    protected override void Print(CustomResourceDefinition obj, TableCells cells)
    {
        var versions = (obj.Spec?.Versions ?? []).Where(version => version.Served).Select(v => v.Storage ? v.Name + "(storage)" : v.Name);
        cells.Add(obj.Name);
        cells.Add(obj.Spec?.Scope);
        cells.Add(string.Join(',', versions.Order(StringComparer.Ordinal)));
        cells.Add(obj.Metadata?.CreationTimestamp?.ToString());
        cells.Add(obj.Spec?.Group);
        cells.Add(obj.Spec?.Names?.Kind);
        cells.Add(string.Join(',', obj.Spec?.Names?.ShortNames ?? []));
        cells.Add(obj.Status?.Conditions?.Any(condition => condition is { Type: "Established", Status: "True" }) == true);
    }
}
