using System.Buffers;
using System.Runtime.InteropServices;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;
using System.Text.RegularExpressions;
using MiniKube.ControlPlane.ApiServer.Admission.Policies;
using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.ControlPlane.ApiServer.Webhooks;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Formats;

namespace MiniKube.ControlPlane.ApiServer.Admission.Webhooks;

/// <summary>What webhooks get and answer: AdmissionReview of admission.k8s.io.</summary>
internal static partial class AdmissionReviews
{
    public static readonly string[] Versions = ["v1", "v1beta1"];

    private const int StatusBytes = 64 * 1024;
    private const string Kind = nameof(AdmissionReview);
    private const string JsonPatch = "JSONPatch";
    private const string InvalidResponse = "received invalid webhook response";

    /// <param name="a">With the objects in the version of <paramref name="matched"/>.</param>
    public static ReadOnlyMemory<byte> Write(AdmissionAttributes a, ResourceDescriptor matched, string version, string uid)
    {
        var buffer = new ArrayBufferWriter<byte>(4096);
        using (var writer = new Utf8JsonWriter(buffer))
        {
            writer.WriteStartObject();
            writer.WriteString("kind", Kind);
            writer.WriteString("apiVersion", $"admission.k8s.io/{version}");
            writer.WriteStartObject("request");
            writer.WriteString("uid", uid);
            foreach (var (name, value) in AdmissionRequest.Of(a, matched)) Write(writer, name, value);
            Write(writer, "object", a.Object);
            Write(writer, "oldObject", a.OldObject);
            writer.WriteEndObject();
            writer.WriteEndObject();
        }

        return buffer.WrittenMemory;
    }

    /// <param name="mutates">The webhook may send a patch.</param>
    /// <exception cref="WebhookException">The response is not an answer to this request.</exception>
    public static AdmissionResponse Read(ReadOnlySpan<byte> json, string version, string uid, bool mutates)
    {
        AdmissionReview review;
        try
        {
            review = JsonSerializer.Deserialize(json, AdmissionReviewJson.Default.AdmissionReview) ?? new AdmissionReview();
        }
        catch (JsonException e)
        {
            throw new WebhookException($"{InvalidResponse}: {ReviewErrors.Describe(json, e)}", e)
            {
                MayBeRefusal = NotAllowed().IsMatch(Encoding.UTF8.GetString(json)),
            };
        }

        var response = review.Response ?? throw Invalid("webhook response was absent");
        if (version == "v1")
        {
            if (response.Uid != uid) throw Invalid($"expected response.uid=\"{uid}\", got \"{response.Uid}\"");
            if (review is not { ApiVersion: "admission.k8s.io/v1", Kind: Kind })
                throw Invalid(
                    $"expected webhook response of admission.k8s.io/v1, Kind={Kind}, got {review.ApiVersion}, Kind={review.Kind}");
            CheckPatch(response, mutates);
        }

        if (response.Patch is { Length: > 0 } && response.PatchType is not (null or JsonPatch))
            throw Invalid($"unsupported patch type \"{response.PatchType}\"");
        if (response is { Allowed: true, Patch: { Length: > 0 } patch } && !IsListOrNull(patch))
            throw Invalid("received undecodable patch in webhook response");
        return response.Status is { } status && JsonMarshal.GetRawUtf8Value(status).Length > StatusBytes
            ? response with { Status = Shorten(status) }
            : response;
    }

    private static JsonElement? Shorten(JsonElement status)
    {
        try
        {
            var (code, reason, message) = status.Deserialize(AdmissionReviewJson.Default.StatusSummary)!;
            return JsonSerializer.SerializeToElement(
                new StatusSummary(code, LongText.Shorten(reason ?? ""), LongText.Shorten(message ?? "")),
                AdmissionReviewJson.Default.StatusSummary);
        }
        catch (JsonException)
        {
            return null; // it is only an explanation
        }
    }

    /// <summary>The depth is not limited here, or users could make a patch count as a failure that is ignored.</summary>
    private static bool IsListOrNull(byte[] patch)
    {
        var reader = new Utf8JsonReader(patch, new JsonReaderOptions { MaxDepth = int.MaxValue });
        try
        {
            return reader.Read() && reader.TokenType is JsonTokenType.StartArray or JsonTokenType.Null && reader.TrySkip();
        }
        catch (JsonException)
        {
            return false;
        }
    }

    private static void CheckPatch(AdmissionResponse response, bool mutates)
    {
        var hasPatch = response.Patch is { Length: > 0 };
        if (!mutates && (hasPatch || response.PatchType is not null))
            throw Invalid("validating webhook may not return response.patch or response.patchType");
        if (hasPatch && response.PatchType is null) throw Invalid("webhook returned response.patch but not response.patchType");
        if (!hasPatch && response.PatchType is not null)
            throw Invalid("webhook returned response.patchType but not response.patch");
    }

    private static WebhookException Invalid(string why) => new($"{InvalidResponse}: {why}");

    [GeneratedRegex("""  "allowed" \s* : \s* (false|null)  """, RegexOptions.IgnorePatternWhitespace)]
    private static partial Regex NotAllowed();

    private static void Write(Utf8JsonWriter writer, string name, JsonNode? value)
    {
        writer.WritePropertyName(name);
        if (value is null) writer.WriteNullValue();
        else value.WriteTo(writer);
    }

    private static void Write(Utf8JsonWriter writer, string name, ApiObject? obj)
    {
        writer.WritePropertyName(name);
        if (obj is null) writer.WriteNullValue();
        else writer.WriteRawValue(obj.Json, skipInputValidation: true);
    }
}

internal sealed record AdmissionReview
{
    public string? ApiVersion { get; init; }

    public string? Kind { get; init; }

    public AdmissionResponse? Response { get; init; }
}

/// <param name="Status">A Status, which explains a refusal.</param>
/// <param name="Patch">A JSON patch.</param>
internal sealed record AdmissionResponse(
    string? Uid = null, bool Allowed = false, JsonElement? Status = null, byte[]? Patch = null, string? PatchType = null,
    IReadOnlyList<string?>? Warnings = null, IReadOnlyDictionary<string, string?>? AuditAnnotations = null);

internal sealed record StatusSummary(int Code = 0, string? Reason = null, string? Message = null);

/// <summary>Reads a value that is not valid Unicode as it is written. A webhook may cut a user's text in the middle of a character, and
/// that must not turn its refusal into a failure that is ignored.</summary>
internal sealed class LenientStrings : JsonConverter<string>
{
    public override string? Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
        reader.TokenType == JsonTokenType.String ? ReadAsPropertyName(ref reader, typeToConvert, options) : reader.GetString();

    public override string ReadAsPropertyName(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options)
    {
        try
        {
            return reader.GetString()!;
        }
        catch (InvalidOperationException)
        {
            return Encoding.UTF8.GetString(reader.ValueSpan);
        }
    }

    public override void Write(Utf8JsonWriter writer, string value, JsonSerializerOptions options) => writer.WriteStringValue(value);
}

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase, Converters = [typeof(LenientStrings)],
    MaxDepth = JsonLimits.ReaderDepth)]
[JsonSerializable(typeof(AdmissionReview))]
[JsonSerializable(typeof(StatusSummary))]
internal sealed partial class AdmissionReviewJson : JsonSerializerContext;
