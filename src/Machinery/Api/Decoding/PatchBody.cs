using System.Text.Json;
using System.Text.Json.Nodes;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Patch;
using MiniKube.Machinery.Api.Schema;
using MiniKube.Machinery.Formats;

namespace MiniKube.Machinery.Api.Decoding;

/// <summary>The body of a PATCH of one of the three merging kinds: parsed once, applied as often as the write is retried.</summary>
public sealed class PatchBody
{
    /// <summary>A JSON patch wraps what it adds in a list and an operation.</summary>
    private const int MaxDepth = JsonLimits.ObjectDepth + 2;
    private readonly string _mediaType;
    private readonly JsonNode? _patch;

    private PatchBody(string mediaType, JsonNode? patch) => (_mediaType, _patch) = (mediaType, patch);

    /// <param name="mediaType">One of <see cref="PatchMediaTypes"/>, but not apply.</param>
    /// <param name="warn">Called for each repeated name under <see cref="FieldValidation.Warn"/>.</param>
    /// <exception cref="StatusException">400: not JSON; 413: too many operations; 415: another media type; 422: strict validation
    /// failed.</exception>
    public static PatchBody Parse(string mediaType, ReadOnlySpan<byte> body, FieldValidation validation = FieldValidation.Ignore,
        Action<string>? warn = null)
    {
        if (mediaType is not (PatchMediaTypes.Json or PatchMediaTypes.Merge or PatchMediaTypes.StrategicMerge))
            throw ApiErrors.UnsupportedMediaType(PatchMediaTypes.Json, PatchMediaTypes.Merge, PatchMediaTypes.StrategicMerge,
                PatchMediaTypes.ApplyYaml);
        try
        {
            var repeated = new List<string>();
            var patch = JsonTree.Parse(body, repeated, MaxDepth);
            if (patch is JsonArray { Count: > ApiLimits.PatchOperations } list && mediaType == PatchMediaTypes.Json)
                throw ApiErrors.RequestEntityTooLarge(
                    $"The allowed maximum operations in a JSON patch is {ApiLimits.PatchOperations}, got {list.Count}");
            Report([.. repeated.Distinct().Take(StrictDecoder.MaxProblems).Select(name => $"duplicate field \"{name}\"")], validation,
                warn);
            return new PatchBody(mediaType, patch);
        }
        catch (JsonException e)
        {
            throw ApiErrors.BadRequest($"error decoding patch: {JsonSyntax.Describe(body) ?? e.Message}", e);
        }
    }

    /// <summary>The patched copy of an object; it is not yet checked against the schema.</summary>
    /// <exception cref="StatusException">400 or 500: the patch is malformed; 422: it does not fit, or changes the kind.</exception>
    public JsonObject Apply(JsonObject document, SchemaNode schema)
    {
        try
        {
            return _mediaType switch
            {
                PatchMediaTypes.Json => RequireKind(JsonPatch.Apply(document, _patch), schema),
                PatchMediaTypes.Merge => RequireKind(MergePatch.Apply(document, _patch), schema),
                _ => StrategicMergePatch.Apply(document, _patch, schema), // Kubernetes ignores its kind and apiVersion
            };
        }
        catch (PatchException e) when (e.IsMalformed)
        {
            throw e.IsUnclassified ? ApiErrors.Unclassified(e.Message, e) : ApiErrors.BadRequest(e.Message, e);
        }
        catch (StatusException e) when (e.IsBadRequest)
        {
            throw ApiErrors.InvalidPatch(e.Message);
        }
        catch (PatchException e)
        {
            throw new StatusException(
                new Status
                {
                    ApiVersion = "v1",
                    Kind = "Status",
                    Metadata = new ListMeta(),
                    StatusValue = "Failure",
                    Reason = StatusReason.Invalid,
                    Message = $"the server rejected our request due to an error in our request: {e.Message}",
                    Details = new StatusDetails(),
                    Code = 422,
                },
                e);
        }
    }

    /// <summary>The patched copy of an object, checked against the schema.</summary>
    /// <param name="stored">The extent of the object before the patch, if that may be beyond the limits.</param>
    /// <exception cref="StatusException">As for <see cref="Apply"/>; 422: the result does not fit the schema.</exception>
    public JsonObject ApplyAndDecode(JsonObject document, SchemaNode schema, FieldValidation validation, Action<string>? warn = null,
        JsonExtent? stored = null)
    {
        var patched = Apply(document, schema);
        try
        {
            return BodyDecoder.Decode(patched, schema, validation, warn, stored);
        }
        catch (StatusException e) when (e.IsBadRequest)
        {
            var reworded = _mediaType == PatchMediaTypes.StrategicMerge ? (e.InnerException as DecodeException)?.AfterStrategicMerge : null;
            throw ApiErrors.InvalidPatch(reworded ?? e.Message);
        }
    }

    private static JsonObject RequireKind(JsonObject patched, SchemaNode schema)
    {
        foreach (var member in (ReadOnlySpan<string>)["apiVersion", "kind"])
        {
            if (schema is { IsStructural: true, Kind: { } custom } && $"{patched[member] as JsonValue}".Length == 0)
                throw ApiErrors.Invalid(new GroupKind(custom.Group, custom.Kind), "", [FieldError.Required(FieldPath.Of(member))]);
        }

        if (schema.Kind is { } kind)
            BodyDecoder.CheckKind($"{patched["apiVersion"] as JsonValue}", $"{patched["kind"] as JsonValue}", kind, schema);
        return patched;
    }

    private static void Report(IReadOnlyList<string> problems, FieldValidation validation, Action<string>? warn)
    {
        if (problems.Count > 0 && validation == FieldValidation.Strict)
            throw ApiErrors.InvalidPatch($"strict decoding error: {string.Join(", ", problems)}");
        if (validation != FieldValidation.Warn || warn is null) return;
        foreach (var problem in problems) warn(problem);
    }
}
