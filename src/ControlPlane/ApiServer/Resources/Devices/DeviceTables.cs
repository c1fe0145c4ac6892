using MiniKube.ControlPlane.ApiServer.Printing;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Devices;
using static MiniKube.ControlPlane.ApiServer.Printing.TableColumns;

namespace MiniKube.ControlPlane.ApiServer.Resources.Devices;

/// <summary>Rows of device classes.</summary>
public sealed class DeviceClassTable : TablePrinter<DeviceClass>
{
    public override IReadOnlyList<TableColumn> Columns { get; } = [Name, Age];

    protected override void Print(DeviceClass obj, TableCells cells)
    {
        cells.Add(obj.Name);
        cells.Add(Ages.Since(obj.Metadata?.CreationTimestamp, cells.Now));
    }
}

/// <summary>Rows of resource claims.</summary>
public sealed class ResourceClaimTable : TablePrinter<ResourceClaim>
{
    public override IReadOnlyList<TableColumn> Columns { get; } =
        [Name, Text("State", "Whether the claim is pending, allocated, reserved or deleted."), Age];

    protected override void Print(ResourceClaim obj, TableCells cells)
    {
        cells.Add(obj.Name);
        cells.Add(string.Join(',', States(obj)));
        cells.Add(Ages.Since(obj.Metadata?.CreationTimestamp, cells.Now));
    }

    private static IEnumerable<string> States(ResourceClaim claim)
    {
        if (claim.Metadata?.DeletionTimestamp is not null) yield return "deleted";
        else if (claim.Status?.Allocation is null) yield return "pending";
        if (claim.Status?.Allocation is not null) yield return "allocated";
        if (claim.Status?.ReservedFor?.Count > 0) yield return "reserved";
    }
}

/// <summary>Rows of resource claim templates.</summary>
public sealed class ResourceClaimTemplateTable : TablePrinter<ResourceClaimTemplate>
{
    public override IReadOnlyList<TableColumn> Columns { get; } = [Name, Age];

    protected override void Print(ResourceClaimTemplate obj, TableCells cells)
    {
        cells.Add(obj.Name);
        cells.Add(Ages.Since(obj.Metadata?.CreationTimestamp, cells.Now));
    }
}

/// <summary>Rows of resource slices.</summary>
public sealed class ResourceSliceTable : TablePrinter<ResourceSlice>
{
    public override IReadOnlyList<TableColumn> Columns { get; } =
    [
        Name, Text("Node", "The only node that has access to the devices."), Text("Driver", "The driver that provides the devices."),
        Text("Pool", "The pool that the slice is a part of."), Age,
    ];

    protected override void Print(ResourceSlice obj, TableCells cells)
    {
        cells.Add(obj.Name);
        cells.Add(obj.Spec?.NodeName);
        cells.Add(obj.Spec?.Driver);
        cells.Add(obj.Spec?.Pool?.Name);
        cells.Add(Ages.Since(obj.Metadata?.CreationTimestamp, cells.Now));
    }
}
