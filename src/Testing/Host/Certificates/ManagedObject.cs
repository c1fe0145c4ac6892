using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization.Metadata;
using MiniKube.ControlPlane.ApiServer.Objects;

namespace MiniKube.Testing.Host.Certificates;

internal sealed record FieldOwner(string? Manager, string? Subresource);

internal sealed record ReadyCondition(string? Status, string? Message, string? LastTransitionTime, long? ObservedGeneration);

internal sealed record ManagedMetadata(string Name, string? Namespace, string ResourceVersion, long Generation,
    DateTimeOffset CreationTimestamp, FieldOwner[]? ManagedFields);

/// <summary>A Certificate, Issuer or ClusterIssuer. Its definition may be the user's, so its spec and status can have any shape.</summary>
internal sealed record ManagedObject(string Kind, ManagedMetadata Metadata, JsonNode? Spec, JsonNode? Status)
{
    internal string Namespace => Metadata.Namespace ?? "";

    internal string SecretName => $"{(Spec as JsonObject)?["secretName"]}";

    /// <summary>Whether another client has written its status, such as a test or the real cert-manager.</summary>
    internal bool IsTaken =>
        Metadata.ManagedFields?.Any(owner => owner is { Subresource: "status", Manager: not Definitions.Manager }) == true;

    internal ReadyCondition? Ready => ((Status as JsonObject)?["conditions"] as JsonArray)?.OfType<JsonObject>()
        .FirstOrDefault(condition => $"{condition["type"]}" == "Ready").Deserialize(SpecJson.Default.ReadyCondition);

    public static ManagedObject Of(StoredObject stored) => JsonSerializer.Deserialize(stored.Json, SpecJson.Default.ManagedObject)!;

    /// <exception cref="NotReadyException">A field is not supported, or has the wrong type.</exception>
    public T ReadSpec<T>(JsonTypeInfo<T> type)
        where T : SpecPart
    {
        try
        {
            var spec = Spec.Deserialize(type) ?? throw NotReadyException.Invalid("spec is required");
            spec.RequireSupported("spec");
            return spec;
        }
        catch (JsonException e)
        {
            throw NotReadyException.Invalid($"spec{e.Path?.TrimStart('$')} has the wrong type", e);
        }
    }

    /// <summary>A new status with only the condition Ready.</summary>
    public JsonObject StatusWith(bool isReady, string reason, string message, DateTimeOffset now)
    {
        var condition = new JsonObject
        {
            ["type"] = "Ready",
            ["status"] = isReady ? "True" : "False",
            ["reason"] = reason,
            ["message"] = message,
            ["observedGeneration"] = Metadata.Generation,
            ["lastTransitionTime"] = (IsReady() == isReady ? Ready?.LastTransitionTime : null) ?? ObjectMetadata.Timestamp(now),
        };
        return new JsonObject { ["conditions"] = new JsonArray(condition) };
    }

    public bool IsReady() => Ready?.Status == "True";
}
