using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Records;
using MiniKube.Machinery.Api.Schema;
using MiniKube.Machinery.Api.Types.Autoscaling;
using MiniKube.Machinery.Formats;

namespace MiniKube.ControlPlane.ApiServer.Resources.Autoscaling;

/// <summary>Converts between the versions of a HorizontalPodAutoscaler. What v1 has no members for is in annotations there, so that a
/// client of v1 can change an object without losing anything. Objects are stored as v2.</summary>
public static class HorizontalPodAutoscalerForm
{
    private const string Folder = "horizontalpodautoscalers";
    private const string V1 = "autoscaling/v1";
    private const string V2 = "autoscaling/v2";
    private const string Prefix = "autoscaling.alpha.kubernetes.io/";
    private const string Metrics = Prefix + "metrics";
    private const string Behavior = Prefix + "behavior";
    private const string CurrentMetrics = Prefix + "current-metrics";
    private const string Conditions = Prefix + "conditions";
    private const string Cpu = "cpu";
    private const int DefaultUtilization = 80;

    /// <summary>For v1, which is another view of the stored objects.</summary>
    public static StoredForm OfV1 { get; } = new(Folder, ToV2, obj => IsV1(obj) ? obj : ToV1(obj)) { Version = "autoscaling/v2" };

    /// <summary>For v2.</summary>
    public static StoredForm OfV2 { get; } = new(Folder, obj => obj, obj => IsV1(obj) ? ToV2(obj) : obj);

    public static JsonObject ToV1(JsonObject obj) => ApiJson.ToDocument(ToV1(ApiJson.FromDocument<HorizontalPodAutoscaler>(obj)));

    public static JsonObject ToV2(JsonObject obj) => ApiJson.ToDocument(ToV2(ApiJson.FromDocument<HorizontalPodAutoscalerV1>(obj)));

    public static HorizontalPodAutoscaler ToV2(HorizontalPodAutoscalerV1 obj) => new()
    {
        ApiVersion = V2,
        Kind = obj.Kind,
        UnknownFields = obj.UnknownFields,
        Metadata = ChangeAnnotations(obj.Metadata, [(Metrics, null), (Behavior, null), (CurrentMetrics, null), (Conditions, null)]),
        Spec = obj.Spec is null ? null : SpecToV2(obj.Spec, obj.Annotations),
        Status = obj.Status is null && !obj.Annotations.Keys.Any(name => name is CurrentMetrics or Conditions)
            ? null
            : StatusToV2(obj.Status ?? new(), obj.Annotations),
    };

    /// <summary>Sets the target that the conversion would add, so that admission sees it.</summary>
    internal static HorizontalPodAutoscalerV1 WithDefaultTarget(HorizontalPodAutoscalerV1 obj) =>
        obj.Spec is { TargetCPUUtilizationPercentage: null } spec && OtherMetrics(obj.Annotations).Count == 0
            ? obj with { Spec = spec with { TargetCPUUtilizationPercentage = DefaultUtilization } }
            : obj;

    /// <summary>Rewrites the annotations from their parsed form, so that admission sees exactly what will be stored.</summary>
    internal static HorizontalPodAutoscalerV1 WithNormalizedAnnotations(HorizontalPodAutoscalerV1 obj)
    {
        IReadOnlyDictionary<string, string> annotations = obj.Annotations;
        (string Name, string? Text)[] normalized =
        [
            (Metrics, Text("metrics", OtherMetrics(annotations))),
            (Behavior, Text(Parse<HorizontalPodAutoscalerSpec>(annotations, Behavior, "behavior")?.Behavior)),
            (CurrentMetrics, Text("currentMetrics",
                Parse<HorizontalPodAutoscalerStatus>(annotations, CurrentMetrics, "currentMetrics")?.CurrentMetrics)),
            (Conditions, Text("conditions", Parse<HorizontalPodAutoscalerStatus>(annotations, Conditions, "conditions")?.Conditions)),
        ];
        return Array.TrueForAll(normalized, a => a.Text == annotations.GetValueOrDefault(a.Name))
            ? obj
            : obj with { Metadata = ChangeAnnotations(obj.Metadata, normalized) };
    }

    /// <summary>Restores the annotations that this write cannot change: those of the spec, or those of the status.</summary>
    internal static HorizontalPodAutoscalerV1 KeepOtherPart(HorizontalPodAutoscalerV1 obj, ObjectMeta? old, bool writesStatus)
    {
        string[] kept = writesStatus ? [Metrics, Behavior] : [CurrentMetrics, Conditions];
        return obj with { Metadata = ChangeAnnotations(obj.Metadata, kept.Select(a => (a, old?.Annotations?.GetValueOrDefault(a)))) };
    }

    /// <summary>Objects may have been stored as v1 by an earlier server.</summary>
    private static bool IsV1(JsonObject obj) => (string?)obj["apiVersion"] == V1;

    /// <summary>The first metric for the utilization of CPU is a member of its own in v1.</summary>
    private static HorizontalPodAutoscalerV1 ToV1(HorizontalPodAutoscaler obj)
    {
        List<MetricSpec> metrics = [.. obj.Spec?.Metrics ?? []];
        MetricSpec? cpu = metrics.Find(m => m.Resource is { Name: Cpu, Target.AverageUtilization: not null });
        if (cpu is not null) metrics.Remove(cpu);
        return new HorizontalPodAutoscalerV1
        {
            ApiVersion = V1,
            Kind = obj.Kind,
            UnknownFields = obj.UnknownFields,
            Metadata = ChangeAnnotations(obj.Metadata,
            [
                (Metrics, Text("metrics", metrics)), (Behavior, Text(obj.Spec?.Behavior)),
                (CurrentMetrics, Text("currentMetrics", obj.Status?.CurrentMetrics)),
                (Conditions, Text("conditions", obj.Status?.Conditions)),
            ]),
            Spec = obj.Spec is null ? null : SpecToV1(obj.Spec, cpu),
            Status = obj.Status is null ? null : StatusToV1(obj.Status),
        };
    }

    private static HorizontalPodAutoscalerSpecV1 SpecToV1(HorizontalPodAutoscalerSpec spec, MetricSpec? cpu) => new()
    {
        ScaleTargetRef = Retyped<CrossVersionObjectReference>(spec.ScaleTargetRef),
        MinReplicas = spec.MinReplicas,
        MaxReplicas = spec.MaxReplicas,
        UnknownFields = spec.UnknownFields,
        TargetCPUUtilizationPercentage = cpu?.Resource?.Target?.AverageUtilization,
    };

    private static HorizontalPodAutoscalerStatusV1 StatusToV1(HorizontalPodAutoscalerStatus status) => new()
    {
        ObservedGeneration = status.ObservedGeneration,
        LastScaleTime = status.LastScaleTime,
        CurrentReplicas = status.CurrentReplicas ?? 0,
        DesiredReplicas = status.DesiredReplicas,
        UnknownFields = status.UnknownFields,
        CurrentCPUUtilizationPercentage = status.CurrentMetrics?.Select(m => m.Resource)
            .FirstOrDefault(r => r is { Name: Cpu, Current.AverageUtilization: not null })?.Current?.AverageUtilization,
    };

    private static HorizontalPodAutoscalerSpec SpecToV2(HorizontalPodAutoscalerSpecV1 spec,
        IReadOnlyDictionary<string, string> annotations)
    {
        IReadOnlyList<MetricSpec> others = OtherMetrics(annotations);
        int? utilization = spec.TargetCPUUtilizationPercentage ?? (others.Count == 0 ? DefaultUtilization : null);
        var cpu = new ResourceMetricSource { Name = Cpu, Target = new() { Type = "Utilization", AverageUtilization = utilization } };
        return new HorizontalPodAutoscalerSpec
        {
            ScaleTargetRef = Retyped<ScaleTargetReference>(spec.ScaleTargetRef),
            MinReplicas = spec.MinReplicas,
            MaxReplicas = spec.MaxReplicas,
            UnknownFields = spec.UnknownFields,
            Metrics = utilization is null ? others : [new() { Type = "Resource", Resource = cpu }, .. others],
            Behavior = Parse<HorizontalPodAutoscalerSpec>(annotations, Behavior, "behavior")?.Behavior,
        };
    }

    private static IReadOnlyList<MetricSpec> OtherMetrics(IReadOnlyDictionary<string, string> annotations) =>
        Parse<HorizontalPodAutoscalerSpec>(annotations, Metrics, "metrics")?.Metrics ?? [];

    private static HorizontalPodAutoscalerStatus StatusToV2(HorizontalPodAutoscalerStatusV1 status,
        IReadOnlyDictionary<string, string> annotations)
    {
        var cpu = new ResourceMetricStatus { Name = Cpu, Current = new() { AverageUtilization = status.CurrentCPUUtilizationPercentage } };
        return new HorizontalPodAutoscalerStatus
        {
            ObservedGeneration = status.ObservedGeneration,
            LastScaleTime = status.LastScaleTime,
            CurrentReplicas = status.CurrentReplicas,
            DesiredReplicas = status.DesiredReplicas,
            UnknownFields = status.UnknownFields,
            CurrentMetrics = Parse<HorizontalPodAutoscalerStatus>(annotations, CurrentMetrics, "currentMetrics")?.CurrentMetrics
                ?? (status.CurrentCPUUtilizationPercentage is null ? null : [new() { Type = "Resource", Resource = cpu }]),
            Conditions = Parse<HorizontalPodAutoscalerStatus>(annotations, Conditions, "conditions")?.Conditions,
        };
    }

    /// <summary>A record with only the member that an annotation contains. Null if a client has written something else there.</summary>
    private static T? Parse<T>(IReadOnlyDictionary<string, string> annotations, string annotation, string member)
        where T : ApiRecord
    {
        if (!annotations.TryGetValue(annotation, out string? text)) return null;
        try
        {
            var partial = new JsonObject { [member] = AutoscalerAnnotations.ToV2(member, JsonTree.Parse(Encoding.UTF8.GetBytes(text))) };
            return ApiJson.FromDocument<T>(StrictDecoder.Decode(partial, SchemaRegistry.For<T>()).Object);
        }
        catch (Exception e) when (e is JsonException or DecodeException)
        {
            return null;
        }
    }

    private static T? Retyped<T>(ApiRecord? record)
        where T : ApiRecord => record is null ? null : ApiJson.FromDocument<T>(ApiJson.ToDocument(record));

    private static string? Text(HorizontalPodAutoscalerBehavior? behavior) =>
        behavior is null ? null : AutoscalerAnnotations.ToV1("behavior", ApiJson.ToDocument(behavior))!.ToJsonString();

    private static string? Text<T>(string member, IReadOnlyList<T>? list)
        where T : ApiRecord => list is null or []
        ? null
        : AutoscalerAnnotations.ToV1(member, new JsonArray([.. list.Select(item => ApiJson.ToDocument(item))]))!.ToJsonString();

    /// <param name="changes">An annotation without a text is removed.</param>
    private static ObjectMeta? ChangeAnnotations(ObjectMeta? metadata, IEnumerable<(string Name, string? Text)> changes)
    {
        if (metadata is null) return null;
        Dictionary<string, string> annotations = metadata.Annotations?.ToDictionary() ?? [];
        foreach ((string name, string? text) in changes)
        {
            if (text is null) annotations.Remove(name);
            else annotations[name] = text;
        }
        return metadata with { Annotations = annotations.Count == 0 ? null : annotations };
    }
}
