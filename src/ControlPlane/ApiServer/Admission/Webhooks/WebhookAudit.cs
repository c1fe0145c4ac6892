using System.Text;
using System.Text.Json.Nodes;
using MiniKube.ControlPlane.ApiServer.Audit;
using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.Machinery.Formats;

namespace MiniKube.ControlPlane.ApiServer.Admission.Webhooks;

/// <summary>The audit annotations about calls of webhooks, with the keys of Kubernetes.</summary>
internal static class WebhookAudit
{
    public static void FailedOpen(this AuditedRequest audit, string kind, AdmissionWebhook webhook, int round, int index) =>
        audit.Annotate(Key($"failed-open.{kind}", round, index), webhook.Name);

    /// <param name="response">Null if the webhook has failed and was ignored. Its patch has been applied.</param>
    public static void Mutated(this AuditedRequest audit, AdmissionWebhook webhook, int round, int index, AdmissionResponse? response,
        bool hasChanged)
    {
        if (response is null) audit.FailedOpen("mutation", webhook, round, index);
        audit.Annotate(Key("mutation", round, index), Describe(webhook, ("mutated", hasChanged)));
        if (!hasChanged || audit.Decision.Level < AuditLevel.Request) return;
        var patch = JsonTree.Parse(response!.Patch, repeated: [], JsonLimits.ReaderDepth);
        audit.Annotate(Key("patch", round, index), Describe(webhook, ("patch", patch), ("patchType", "JSONPatch")));
    }

    private static string Key(string subject, int round, int index) => $"{subject}.webhook.admission.k8s.io/round_{round}_index_{index}";

    private static string Describe(AdmissionWebhook webhook, params (string Name, JsonNode? Value)[] members)
    {
        var description = new JsonObject { ["configuration"] = webhook.Configuration, ["webhook"] = webhook.Name };
        foreach (var (name, value) in members) description[name] = value;
        return Encoding.UTF8.GetString(ObjectJson.ToBytes(description));
    }
}
