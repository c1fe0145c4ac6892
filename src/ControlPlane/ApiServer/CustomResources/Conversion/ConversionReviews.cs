using System.Runtime.InteropServices;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;
using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.ControlPlane.ApiServer.Webhooks;
using MiniKube.Machinery.Api;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Schema;
using MiniKube.Machinery.Formats;

namespace MiniKube.ControlPlane.ApiServer.CustomResources.Conversion;

/// <summary>What conversion webhooks get and answer: ConversionReview of apiextensions.k8s.io.</summary>
internal static class ConversionReviews
{
    public static readonly string[] Versions = ["v1", "v1beta1"];

    private const string Kind = nameof(ConversionReview);

    public static byte[] Write(IEnumerable<JsonObject> objects, string apiVersion, string version, string uid)
    {
        using var text = JsonBuffer.Rent();
        Utf8JsonWriter writer = text.Writer;
        writer.WriteStartObject();
        writer.WriteString("kind", Kind);
        writer.WriteString("apiVersion", $"apiextensions.k8s.io/{version}");
        writer.WriteStartObject("request");
        writer.WriteString("uid", uid);
        writer.WriteString("desiredAPIVersion", apiVersion);
        writer.WriteStartArray("objects");
        foreach (JsonObject obj in objects)
            obj.WriteTo(writer);
        writer.WriteEndArray();
        writer.WriteEndObject();
        writer.WriteEndObject();
        return text.Written.ToArray();
    }

    /// <returns>The array of converted objects. A document for each would take seventy times the size of small ones.</returns>
    /// <exception cref="WebhookException">The response is not an answer to this request, or reports a failure.</exception>
    public static JsonElement Read(ReadOnlySpan<byte> json, string version, string uid)
    {
        ConversionReview review;
        try
        {
            review = JsonSerializer.Deserialize(json, ConversionReviewJson.Default.ConversionReview) ?? new ConversionReview();
        }
        catch (JsonException e)
        {
            throw new WebhookException(ReviewErrors.Describe(json, e), e);
        }
        if (version == "v1" && review is not { ApiVersion: "apiextensions.k8s.io/v1", Kind: Kind })
            throw new WebhookException(
                $"expected webhook response of apiextensions.k8s.io/v1, Kind={Kind}, got {review.ApiVersion}, Kind={review.Kind}");
        ConversionResponse response = review.Response ?? throw new WebhookException("no response provided");
        if (version == "v1" && response.Uid != uid)
            throw new WebhookException($"expected response.uid=\"{uid}\", got \"{response.Uid}\"");
        if (response.Result?.Status != "Success")
            throw new WebhookException(response.Result?.Message is { Length: > 0 } why
                ? why
                : $"response.result.status was '{response.Result?.Status}', not 'Success'");
        return response.ConvertedObjects switch
        {
            null or { ValueKind: JsonValueKind.Null } => JsonElement.Parse("[]"),
            { ValueKind: JsonValueKind.Array } objects => objects,
            _ => throw new WebhookException(ReviewErrors.WrongType("response.convertedObjects")),
        };
    }

    /// <summary>A converted object with the metadata of the original. A webhook may change labels and annotations only.</summary>
    /// <exception cref="WebhookException">It is not the original in the given version.</exception>
    public static JsonObject Accept(JsonElement converted, JsonObject original, string apiVersion)
    {
        ApiObject now, was = new(original);
        // An object at the limits may grow in another version. If that failed, one user could break the lists of all namespaces.
        var extent = JsonExtent.Of(original);
        var (depth, values) = (Math.Max(JsonLimits.ObjectDepth, 2 * extent.Depth), Math.Max(JsonLimits.ObjectValues, 2 * extent.Values));
        try
        {
            now = new ApiObject(JsonTree.Parse(JsonMarshal.GetRawUtf8Value(converted), repeated: null, depth, values) as JsonObject
                ?? throw new WebhookException("not an object"));
        }
        catch (JsonException e)
        {
            throw new WebhookException(e.Message, e) { IsTooLarge = true };
        }
        Same("groupVersion", apiVersion, (now.Document["apiVersion"] as JsonValue)?.ToString() ?? "");
        Same("kind", was.Kind, now.Kind);
        Same("name", was.Metadata.Name, now.Metadata.Name);
        Same("namespace", was.Metadata.Namespace, now.Metadata.Namespace);
        Same("UID", was.Metadata.Uid, now.Metadata.Uid);
        var metadata = (JsonObject)(original["metadata"]?.DeepClone() ?? new JsonObject());
        Take("labels", now.Document["metadata"] as JsonObject, metadata, ObjectMetaValidator.Labels);
        Take("annotations", now.Document["metadata"] as JsonObject, metadata, ObjectMetaValidator.Annotations);
        now.Document["metadata"] = metadata;
        return now.Document;
    }

    /// <summary>Copies labels or annotations. They are validated only if the webhook has changed them.</summary>
    private static void Take(string member, JsonObject? from, JsonObject to, Func<JsonObject?, FieldPath, IEnumerable<FieldError>> validate)
    {
        if (from?[member] is not { } texts)
        {
            to.Remove(member);
            return;
        }
        if (texts is not JsonObject map || map.Any(m => m.Value?.GetValueKind() != JsonValueKind.String))
            throw new WebhookException($"metadata.{member} must map strings to strings");
        if (!JsonNode.DeepEquals(map, to[member]) && validate(map, FieldPath.Of("metadata", member)).FirstOrDefault() is { } error)
            throw new WebhookException(error.ToString());
        to[member] = map.DeepClone();
    }

    private static void Same(string what, string expected, string got)
    {
        if (expected != got)
            throw new WebhookException($"invalid {what} (expected {expected}, received {got})");
    }
}

internal sealed record ConversionReview(string? ApiVersion = null, string? Kind = null, ConversionResponse? Response = null);

internal sealed record ConversionResponse(string? Uid = null, JsonElement? ConvertedObjects = null, ConversionResult? Result = null);

internal sealed record ConversionResult(string? Status = null, string? Message = null);

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase, MaxDepth = JsonLimits.ReaderDepth)]
[JsonSerializable(typeof(ConversionReview))]
internal sealed partial class ConversionReviewJson : JsonSerializerContext;
