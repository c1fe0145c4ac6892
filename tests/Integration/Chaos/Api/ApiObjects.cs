using System.Text.Json.Nodes;
using MiniKube.Machinery.Histories.Objects;

namespace MiniKube.Integration.Tests.Chaos.Api;

/// <summary>
/// The ConfigMaps of a round: a label "flag" that is on or off, data that each client has a member of, perhaps a finalizer.
/// </summary>
internal static class ApiObjects
{
    public const string Flag = "flag";

    private const string Finalizer = "example.com/hold";

    public static string Path(string ns) => $"/api/v1/namespaces/{ns}/configmaps";

    public static ObjectState StateOf(JsonNode obj)
    {
        var metadata = obj["metadata"]!;
        var fields = (obj["data"] as JsonObject ?? []).Concat((metadata["labels"] as JsonObject ?? []).Where(l => l.Key == Flag));
        return ObjectState.Of(fields.Select(f => KeyValuePair.Create(f.Key, (string)f.Value!)), metadata["finalizers"] is not null,
            metadata["deletionTimestamp"] is not null);
    }

    public static string NameOf(JsonNode obj) => (string)obj["metadata"]!["name"]!;

    public static long RevisionOf(JsonNode obj) =>
        long.Parse((string)obj["metadata"]!["resourceVersion"]!, System.Globalization.CultureInfo.InvariantCulture);

    /// <summary>An object with one member in data.</summary>
    public static (string Json, ObjectState State) New(string name, string flag, string field, string value, bool held,
        long? revision = null)
    {
        var metadata = new JsonObject { ["name"] = name, ["labels"] = new JsonObject { [Flag] = flag } };
        if (held) metadata["finalizers"] = new JsonArray(Finalizer);
        if (revision is not null) metadata["resourceVersion"] = $"{revision}";
        var obj = new JsonObject
        {
            ["apiVersion"] = "v1",
            ["kind"] = "ConfigMap",
            ["metadata"] = metadata,
            ["data"] = new JsonObject { [field] = value },
        };
        return (obj.ToJsonString(), ObjectState.Of([KeyValuePair.Create(Flag, flag), KeyValuePair.Create(field, value)], held));
    }
}
