using System.Text;
using System.Text.Json.Nodes;
using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.ControlPlane.ApiServer.Printing;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Autoscaling;
using static MiniKube.ControlPlane.ApiServer.Printing.TableColumns;

namespace MiniKube.ControlPlane.ApiServer.Resources.Autoscaling;

/// <summary>Rows of horizontal pod autoscalers.</summary>
public sealed class HorizontalPodAutoscalerTable : TablePrinter<HorizontalPodAutoscaler>
{
    private const int Shown = 2;

    public override IReadOnlyList<TableColumn> Columns { get; } =
    [
        Name,
        Text("Reference", "What is scaled."),
        Text("Targets", "Load now and load wanted."),
        Text("MinPods", "The least number of pods."),
        Text("MaxPods", "The most pods."),
        Text("Replicas", "Pods now."),
        Age,
    ];

    protected override void Print(HorizontalPodAutoscaler obj, TableCells cells)
    {
        cells.Add(obj.Name);
        cells.Add($"{obj.Spec?.ScaleTargetRef?.Kind}/{obj.Spec?.ScaleTargetRef?.Name}");
        cells.Add(Targets(obj.Spec?.Metrics ?? [], obj.Status?.CurrentMetrics ?? []));
        cells.Add(obj.Spec?.MinReplicas?.ToString(System.Globalization.CultureInfo.InvariantCulture) ?? "<unset>");
        cells.Add(obj.Spec?.MaxReplicas ?? 0);
        cells.Add(obj.Status?.CurrentReplicas ?? 0);
        cells.Add(Ages.Since(obj.Metadata?.CreationTimestamp, cells.Now));
    }

    private static string Targets(IReadOnlyList<MetricSpec> metrics, IReadOnlyList<MetricStatus> now)
    {
        if (metrics.Count == 0)
            return LabelText.None;
        string text = string.Join(", ", metrics.Take(Shown).Select((m, i) => Target(m, i < now.Count ? now[i] : null)));
        return metrics.Count > Shown ? $"{text} + {metrics.Count - Shown} more..." : text;
    }

    private static string Target(MetricSpec metric, MetricStatus? now) => metric switch
    {
        { Resource: { } r } => $"{r.Name}: {Value(r.Target, now?.Resource?.Current)}",
        { ContainerResource: { } c } => $"{c.Name}: {Value(c.Target, now?.ContainerResource?.Current)}",
        { Pods: { } p } => Value(p.Target, now?.Pods?.Current),
        { Object: { } o } => Value(o.Target, now?.Object?.Current),
        { External: { } e } => Value(e.Target, now?.External?.Current),
        _ => Ages.Unknown,
    };

    private static string Value(MetricTarget? target, MetricValueStatus? now) => target switch
    {
        { AverageUtilization: { } percent } => $"{(now?.AverageUtilization is { } current ? $"{current}%" : Ages.Unknown)}/{percent}%",
        { AverageValue: { } average } => $"{now?.AverageValue?.ToString() ?? Ages.Unknown}/{average} (avg)",
        _ => $"{now?.Value?.ToString() ?? Ages.Unknown}/{target?.Value}",
    };
}

/// <summary>Rows of the earlier version, which are the same.</summary>
public sealed class HorizontalPodAutoscalerV1Table : TablePrinter
{
    private readonly HorizontalPodAutoscalerTable _table = new();

    public override IReadOnlyList<TableColumn> Columns => _table.Columns;

    public override void Print(ReadOnlySpan<byte> json, TableCells cells)
    {
        JsonObject converted = HorizontalPodAutoscalerForm.ToV2(ObjectJson.Parse(json));
        _table.Print(Encoding.UTF8.GetBytes(converted.ToJsonString()), cells);
    }
}

/// <summary>The row of a scale subresource.</summary>
public sealed class ScaleTable : TablePrinter<Scale>
{
    public override IReadOnlyList<TableColumn> Columns { get; } =
        [Text("Name", "Name of the object."), Number("Desired", "Pods wanted."), Number("Available", "Pods that exist."), Age];

    protected override void Print(Scale obj, TableCells cells)
    {
        cells.Add(obj.Name);
        cells.Add(obj.Spec?.Replicas ?? 0);
        cells.Add(obj.Status?.Replicas ?? 0);
        cells.Add(Ages.Since(obj.Metadata?.CreationTimestamp, cells.Now));
    }
}
