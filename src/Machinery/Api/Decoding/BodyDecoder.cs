using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using MiniKube.Machinery.Api.Apply;
using MiniKube.Machinery.Api.Catalogue;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Records;
using MiniKube.Machinery.Api.Schema;
using MiniKube.Machinery.Formats;
using MiniKube.Machinery.Formats.Yaml;

namespace MiniKube.Machinery.Api.Decoding;

/// <summary>From the body of a request to a document of the expected kind, or to the 400 the client gets.</summary>
public static class BodyDecoder
{
    /// <param name="body">JSON, or YAML with <paramref name="isYaml"/>.</param>
    /// <param name="schema">Of a top-level kind. Absent <c>kind</c> and <c>apiVersion</c> are filled in from it, except for a
    /// custom resource.</param>
    /// <param name="warn">Called for each dropped field under <see cref="FieldValidation.Warn"/>.</param>
    /// <param name="stored">The extent of the object that the body replaces, if that may be beyond the limits.</param>
    /// <exception cref="StatusException">400: not JSON, another kind or version, a type that does not fit, or strict validation
    /// failed.</exception>
    public static JsonObject Decode(ReadOnlySpan<byte> body, bool isYaml, SchemaNode schema, FieldValidation validation,
        Action<string>? warn = null, JsonExtent? stored = null)
    {
        var kind = schema.Kind ?? throw new ArgumentException($"{schema} is not a top-level kind", nameof(schema));
        List<string> repeated = [];
        if (isYaml) body = FromYaml(body, kind, repeated);
        var decoded = Read(body, schema, kind, out var dataVersion, out var dataKind, stored);
        if (schema.IsStructural && dataKind.Length == 0) throw ApiErrors.BadRequest(Unrecognized(kind, "Object 'Kind' is missing", body));
        if (schema.IsStructural && dataVersion.Length == 0) throw OtherVersion(dataVersion, kind);
        if (repeated.Count > 0 && validation == FieldValidation.Strict) repeated = [RepeatedKeys(repeated)];
        if (repeated.Count > 0) decoded = decoded with { Problems = [.. repeated, .. decoded.Problems] };
        return Finish(decoded, kind, validation, warn);
    }

    /// <summary>The same for a document in memory, as a patch leaves it.</summary>
    /// <exception cref="StatusException">400, as for a body.</exception>
    /// <param name="stored">The extent of the object before the patch, if that may be beyond the limits.</param>
    public static JsonObject Decode(JsonObject patched, SchemaNode schema, FieldValidation validation, Action<string>? warn = null,
        JsonExtent? stored = null)
    {
        var kind = schema.Kind ?? throw new ArgumentException($"{schema} is not a top-level kind", nameof(schema));
        try
        {
            return Finish(StrictDecoder.Decode(patched, schema, stored), kind, validation, warn);
        }
        catch (DecodeException e)
        {
            throw ApiErrors.BadRequest(CannotHandle(kind.Kind, kind.Version, kind.Kind, e.Message), e);
        }
    }

    /// <summary>The same for the result of a client's PATCH.</summary>
    /// <exception cref="StatusException">422 where a body gets 400.</exception>
    public static JsonObject DecodePatched(JsonObject patched, SchemaNode schema, FieldValidation validation, Action<string>? warn = null,
        JsonExtent? stored = null)
    {
        try
        {
            return Decode(patched, schema, validation, warn, stored);
        }
        catch (StatusException e) when (e.IsBadRequest)
        {
            throw ApiErrors.InvalidPatch(e.Message);
        }
    }

    /// <summary>The same for the configuration of an apply. Nobody can own an unknown field, so it is refused whatever the
    /// validation.</summary>
    /// <exception cref="StatusException">400, as for a body. 500, as in Kubernetes: a field is unknown or has another type.</exception>
    /// <param name="keepNulls">Whether members that are null stay in the result. See <see cref="AppliedNulls"/>.</param>
    public static JsonObject DecodeApplied(ReadOnlySpan<byte> yaml, SchemaNode schema, FieldValidation validation,
        Action<string>? warn = null, bool keepNulls = false)
    {
        const string Unknown = "unknown field \"";
        var kind = schema.Kind ?? throw new ArgumentException($"{schema} is not a top-level kind", nameof(schema));
        List<string> repeated = [];
        var json = FromAppliedYaml(yaml, repeated);
        if (repeated.Count > 0 && validation == FieldValidation.Strict)
            throw ApiErrors.BadRequest($"error strict decoding YAML: {YamlDocuments.ErrorPrefix}{RepeatedKeys(repeated)}");
        List<string> problems = [];
        var config = Finish(ReadApplied(json, schema, out var dataVersion, out var dataKind), kind, FieldValidation.Warn, problems.Add);
        if (problems.Find(p => p.StartsWith(Unknown, StringComparison.Ordinal)) is { } unknown)
            throw ApiErrors.Unclassified(
                $"failed to create typed patch object ({config["metadata"]?["namespace"]}/{config["metadata"]?["name"]}; "
                + $"{kind.ApiVersion}, Kind={kind.Kind}): .{unknown[Unknown.Length..^1]}: field not declared in schema");
        if (dataVersion.Length == 0 || dataKind.Length == 0)
            throw ApiErrors.BadRequest("invalid object type: apiVersion and kind must be set");
        if (validation == FieldValidation.Warn && warn is not null) repeated.ForEach(warn);
        if (keepNulls && json.IndexOf("null"u8) >= 0) RestoreNulls(json, config);
        return config;
    }

    /// <summary><c>?fieldValidation=</c>; absent means Warn.</summary>
    /// <exception cref="StatusException">422 for any other value.</exception>
    public static FieldValidation ParseFieldValidation(string? text, GroupKind options) => text switch
    {
        null or "" or "Warn" => FieldValidation.Warn,
        "Ignore" => FieldValidation.Ignore,
        "Strict" => FieldValidation.Strict,
        _ => throw ApiErrors.Invalid(options, "",
            [FieldError.NotSupported(FieldPath.Of("fieldValidation"), text, ["", "Ignore", "Strict", "Warn"])]),
    };

    private static void RestoreNulls(ReadOnlySpan<byte> json, JsonObject config)
    {
        try
        {
            AppliedNulls.Restore(JsonTree.Parse(json, repeated: [])!.AsObject(), config);
        }
        catch (JsonException e)
        {
            throw ApiErrors.BadRequest($"error decoding patch: {e.Message}", e); // the decoder does not count nulls toward its limits
        }
    }

    private static Decoded ReadApplied(ReadOnlySpan<byte> json, SchemaNode schema, out string dataVersion, out string dataKind)
    {
        try
        {
            return Read(json, schema, schema.Kind!, out dataVersion, out dataKind);
        }
        catch (StatusException e)
            when (e.InnerException is DecodeException { IsSyntax: false, ExceedsLimits: false } && Peek(json).Kind.Length > 0)
        {
            throw ApiErrors.Unclassified($"failed to create typed patch object: {e.Message}", e);
        }
    }

    private static Decoded Read(ReadOnlySpan<byte> body, SchemaNode schema, ApiKindAttribute kind, out string dataVersion,
        out string dataKind, JsonExtent? stored = null)
    {
        (dataVersion, dataKind) = Peek(body);
        CheckKind(dataVersion, dataKind, kind, schema);
        try
        {
            return StrictDecoder.Decode(body, schema, stored);
        }
        catch (DecodeException e) when (e.IsSyntax)
        {
            throw ApiErrors.BadRequest(Unrecognized(kind, $"couldn't get version/kind; json parse error: {e.Message}", body), e);
        }
        catch (DecodeException e)
        {
            var version = dataVersion.Length == 0 ? kind.Version : dataVersion[(dataVersion.IndexOf('/') + 1)..];
            throw ApiErrors.BadRequest(CannotHandle(dataKind.Length == 0 ? kind.Kind : dataKind, version, kind.Kind, e.Message), e);
        }
    }

    private static JsonObject Finish(Decoded decoded, ApiKindAttribute kind, FieldValidation validation, Action<string>? warn)
    {
        if (decoded.Problems.Count > 0 && validation == FieldValidation.Strict)
            throw ApiErrors.BadRequest(CannotHandle(kind.Kind, kind.Version, kind.Kind, decoded.StrictError));
        if (validation == FieldValidation.Warn)
        {
            foreach (var problem in decoded.Problems) warn?.Invoke(problem);
        }

        decoded.Object["apiVersion"] = kind.ApiVersion;
        decoded.Object["kind"] = kind.Kind;
        return decoded.Object;
    }

    /// <summary>For a body that was not read from JSON or YAML. It may lack <c>apiVersion</c> and <c>kind</c>.</summary>
    /// <exception cref="StatusException">400: it names another kind or version.</exception>
    public static void CheckKind(JsonObject body, SchemaNode schema) =>
        CheckKind((string?)body["apiVersion"] ?? "", (string?)body["kind"] ?? "", schema.Kind!, schema);

    internal static void CheckKind(string dataVersion, string dataKind, ApiKindAttribute kind, SchemaNode schema)
    {
        var expected = kind.ApiVersion;
        if (dataVersion == "/v1") dataVersion = "v1"; // clients join the empty name of the core group with its version
        // Kubernetes still accepts this beta version, because Evict() of client-go sends it.
        var isOther = dataVersion.Length > 0 && dataVersion != expected && (dataVersion, expected, kind.Kind) is not
            ("policy/v1beta1", "policy/v1", "Eviction");
        if (isOther && !schema.IsStructural && BuiltInResources.ForKind(dataVersion, kind.Kind) is null)
            throw ApiErrors.BadRequest(CannotHandle(kind.Kind, dataVersion[(dataVersion.IndexOf('/') + 1)..], kind.Kind,
                $"no kind \"{kind.Kind}\" is registered for version \"{dataVersion}\" in scheme \"pkg/api/legacyscheme/scheme.go:30\""));
        if (isOther) throw OtherVersion(dataVersion, kind);
        if (dataKind.Length > 0 && dataKind != kind.Kind)
            throw ApiErrors.BadRequest(
                CannotHandle(dataKind, kind.Version, kind.Kind, $"no kind \"{dataKind}\" can be converted to \"{kind.Kind}\""));
    }

    // Kind and apiVersion come first in what clients write, so this reads a few tokens. Faults are left to the decoder.
    private static (string ApiVersion, string Kind) Peek(ReadOnlySpan<byte> body)
    {
        var (version, kind) = ("", "");
        try
        {
            var reader = new Utf8JsonReader(body, ApiJson.Reading);
            if (!reader.Read() || reader.TokenType != JsonTokenType.StartObject) return (version, kind);
            while ((version.Length == 0 || kind.Length == 0) && reader.Read() && reader.TokenType == JsonTokenType.PropertyName)
            {
                var isVersion = reader.ValueTextEquals("apiVersion"u8);
                var isKind = reader.ValueTextEquals("kind"u8);
                reader.Read();
                if (isVersion && reader.TokenType == JsonTokenType.String) version = reader.GetString()!;
                else if (isKind && reader.TokenType == JsonTokenType.String) kind = reader.GetString()!;
                else reader.Skip();
            }
        }
        catch (Exception e) when (e is JsonException or InvalidOperationException)
        {
            return ("", "");
        }

        return (version, kind);
    }

    private static byte[] FromYaml(ReadOnlySpan<byte> body, ApiKindAttribute kind, List<string> repeated)
    {
        try
        {
            return YamlDocuments.BodyToJson(body, repeated);
        }
        catch (DecodeException e)
        {
            throw ApiErrors.BadRequest(Unrecognized(kind, e.Message[YamlDocuments.ErrorPrefix.Length..], body), e);
        }
    }

    private static byte[] FromAppliedYaml(ReadOnlySpan<byte> body, List<string> repeated)
    {
        try
        {
            return YamlDocuments.BodyToJson(body, repeated);
        }
        catch (DecodeException e)
        {
            throw ApiErrors.BadRequest($"error decoding YAML: {e.Message}", e);
        }
    }

    private static string RepeatedKeys(List<string> repeated) => $"yaml: unmarshal errors:\n  {string.Join("\n  ", repeated)}";

    private static StatusException OtherVersion(string dataVersion, ApiKindAttribute kind) =>
        ApiErrors.BadRequest($"the API version in the data ({dataVersion}) does not match the expected API version ({kind.ApiVersion})");

    private static string CannotHandle(string dataKind, string dataVersion, string expectedKind, string why) =>
        $"{dataKind} in version \"{dataVersion}\" cannot be handled as a {expectedKind}: {why}";

    private static string Unrecognized(ApiKindAttribute kind, string why, ReadOnlySpan<byte> body) =>
        $"the object provided is unrecognized (must be of type {kind.Kind}): {why} ({Summary(body)})";

    private static string Summary(ReadOnlySpan<byte> body)
    {
        const int Max = 30;
        if (body.IsEmpty) return "<empty>";
        var head = body[..Math.Min(Max, body.Length)];
        return (body[0] == '{' ? Encoding.UTF8.GetString(head) : Convert.ToHexStringLower(head)) + (body.Length > Max ? " ..." : "");
    }
}
