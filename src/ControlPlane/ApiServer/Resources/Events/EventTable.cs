using System.Text.Json.Nodes;
using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.ControlPlane.ApiServer.Printing;
using MiniKube.Machinery.Api.Records;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.ControlPlane.ApiServer.Resources.Events;

/// <summary>Rows of events.k8s.io events, which are the same as for the core group.</summary>
public sealed class EventTable : TablePrinter
{
    public override IReadOnlyList<TableColumn> Columns => Core.EventTable.EventColumns;

    public override void Print(ReadOnlySpan<byte> json, TableCells cells)
    {
        JsonObject core = EventForm.ToCore(ObjectJson.Parse(json));
        Core.EventTable.PrintEvent(ApiJson.FromDocument<Event>(core), cells);
    }
}
