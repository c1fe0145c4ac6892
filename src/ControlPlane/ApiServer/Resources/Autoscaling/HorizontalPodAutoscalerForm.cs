using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using MiniKube.Machinery.Api;
using MiniKube.Machinery.Api.Schema;
using MiniKube.Machinery.Api.Types.Autoscaling;

namespace MiniKube.ControlPlane.ApiServer.Resources.Autoscaling;

/// <summary>Converts between the versions of a HorizontalPodAutoscaler. What v1 has no members for is in annotations there, so that a
/// client of v1 can change an object without losing anything. Objects are stored as v2.</summary>
public static class HorizontalPodAutoscalerForm
{
    private const string Spec = "spec";
    private const string Status = "status";
    private const string Folder = "horizontalpodautoscalers";
    private const string V1 = "autoscaling/v1";
    private const string V2 = "autoscaling/v2";
    private const string Prefix = "autoscaling.alpha.kubernetes.io/";
    private const int DefaultUtilization = 80;

    // The member that v2 has, where, and the annotation that it is kept in.
    private static readonly (string Section, string Member, string Annotation)[] Kept =
    [
        (Spec, "metrics", Prefix + "metrics"),
        (Spec, "behavior", Prefix + "behavior"),
        (Status, "currentMetrics", Prefix + "current-metrics"),
        (Status, "conditions", Prefix + "conditions"),
    ];

    /// <summary>For v1, which is another view of the stored objects.</summary>
    public static StoredForm OfV1 { get; } = new(Folder, ToV2, ToV1);

    /// <summary>For v2. Objects may have been stored as v1 by an earlier server.</summary>
    public static StoredForm OfV2 { get; } = new(Folder, obj => obj, obj => (string?)obj["apiVersion"] == V1 ? ToV2(obj) : obj);

    public static HorizontalPodAutoscaler ToV2(HorizontalPodAutoscalerV1 obj) =>
        ApiJson.FromDocument<HorizontalPodAutoscaler>(ToV2(ApiJson.ToDocument(obj)));

    public static JsonObject ToV1(JsonObject obj)
    {
        obj["apiVersion"] = V1;
        foreach ((_, _, string annotation) in Kept)
            (obj["metadata"]?["annotations"] as JsonObject)?.Remove(annotation); // in v2 it is only a text, which nothing has checked
        Move(obj, Spec, "metrics", "targetCPUUtilizationPercentage", "target");
        Move(obj, Status, "currentMetrics", "currentCPUUtilizationPercentage", "current");
        foreach ((string section, string member, string annotation) in Kept)
            if (obj[section] is JsonObject part && part.Remove(member, out JsonNode? value)
                && value is not (null or JsonArray { Count: 0 }))
                Annotations(obj)[annotation] = value.ToJsonString();
        if (obj[Status] is JsonObject status && status["currentReplicas"] is null)
            status["currentReplicas"] = 0;
        return obj;
    }

    public static JsonObject ToV2(JsonObject obj)
    {
        obj["apiVersion"] = V2;
        foreach ((string section, string member, string annotation) in Kept)
            if (obj["metadata"]?["annotations"] is JsonObject annotations && annotations.Remove(annotation, out JsonNode? text)
                && Parse(text, section, member) is { } value)
                Section(obj, section)[member] = value;
        if (obj["metadata"]?["annotations"] is JsonObject { Count: 0 })
            obj["metadata"]!.AsObject().Remove("annotations");
        Return(obj, Spec, "metrics", "targetCPUUtilizationPercentage", "target");
        Return(obj, Status, "currentMetrics", "currentCPUUtilizationPercentage", "current");
        if (obj[Spec] is JsonObject spec && spec["metrics"] is not JsonArray { Count: > 0 })
            spec["metrics"] = new JsonArray(Cpu("target", DefaultUtilization));
        return obj;
    }

    /// <summary>Restores the annotations that this write cannot change: those of the spec, or those of the status.</summary>
    internal static void KeepOtherPart(JsonObject obj, JsonObject old, bool writesStatus)
    {
        foreach ((_, _, string annotation) in Kept.Where(k => k.Section == (writesStatus ? Spec : Status)))
        {
            if (old["metadata"]?["annotations"]?[annotation] is { } before)
                Annotations(obj)[annotation] = before.DeepClone();
            else
                (obj["metadata"]?["annotations"] as JsonObject)?.Remove(annotation);
        }
    }

    /// <summary>The first metric for the utilization of CPU is a member of its own in v1.</summary>
    private static void Move(JsonObject obj, string section, string list, string member, string value)
    {
        if (obj[section]?[list] is not JsonArray metrics)
            return;
        foreach (JsonNode? metric in metrics)
        {
            if (metric?["resource"] is not JsonObject resource || (string?)resource["name"] != "cpu"
                || resource[value]?["averageUtilization"] is not JsonValue utilization)
                continue;
            obj[section]![member] = utilization.DeepClone();
            if (section == Spec)
                metrics.Remove(metric); // the status has more than the utilization
            return;
        }
    }

    private static void Return(JsonObject obj, string section, string list, string member, string value)
    {
        if (obj[section] is not JsonObject part || !part.Remove(member, out JsonNode? utilization) || utilization is null)
            return;
        if (part[list] is not JsonArray metrics)
            part[list] = metrics = [];
        else if (section == Status)
            return;
        metrics.Insert(0, Cpu(value, (int)utilization));
    }

    private static JsonObject Cpu(string value, int utilization)
    {
        var amount = new JsonObject { ["averageUtilization"] = utilization };
        if (value == "target")
            amount["type"] = "Utilization";
        return new JsonObject { ["type"] = "Resource", ["resource"] = new JsonObject { ["name"] = "cpu", [value] = amount } };
    }

    /// <summary>The member that an annotation contains. Null if a client has written something else there.</summary>
    private static JsonNode? Parse(JsonNode? text, string section, string member)
    {
        try
        {
            JsonNode? value = JsonTree.Parse(Encoding.UTF8.GetBytes((string?)text ?? "null"));
            var partial = new JsonObject { [section] = new JsonObject { [member] = value } };
            JsonObject decoded = StrictDecoder.Decode(partial, SchemaRegistry.For<HorizontalPodAutoscaler>()).Object;
            return decoded[section]?[member]?.DeepClone();
        }
        catch (Exception e) when (e is JsonException or DecodeException)
        {
            return null;
        }
    }

    private static JsonObject Annotations(JsonObject obj) => Section(Section(obj, "metadata"), "annotations");

    private static JsonObject Section(JsonObject obj, string name)
    {
        if (obj[name] is JsonObject existing)
            return existing;
        var created = new JsonObject();
        obj[name] = created;
        return created;
    }
}
