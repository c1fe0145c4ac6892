using System.Net;
using System.Security.Cryptography;
using System.Text.Json;
using System.Text.Json.Nodes;
using MiniKube.ControlPlane.ApiServer.OpenApi;
using MiniKube.Machinery.Api;
using MiniKube.Machinery.Api.Schema;
using MiniKube.Machinery.Formats;

namespace MiniKube.ControlPlane.ApiServer.Aggregation;

/// <summary>The OpenAPI documents of an aggregated API server. They are read again when its endpoints or resources change, and after a
/// failure, with a growing delay.</summary>
/// <param name="V3">The document of the group version; null if the server has none.</param>
/// <param name="Paths">Of version 2, below the group version.</param>
/// <param name="Definitions">Of version 2.</param>
public sealed record AggregatedOpenApi(byte[]? V3, JsonObject Paths, JsonObject Definitions)
{
    private const int MaxBytes = 4 * 1024 * 1024;
    private const string RefPrefix = OpenApiSchemas.V2RefPrefix;

    private static readonly TimeSpan FirstRetry = TimeSpan.FromSeconds(15);
    private static readonly TimeSpan LongestRetry = TimeSpan.FromHours(1);

    public static AggregatedOpenApi None { get; } = new(null, [], []);

    /// <summary>The shared parameters that <see cref="Paths"/> refer to.</summary>
    public JsonObject Parameters { get; init; } = [];

    /// <summary>Why the document of version 2 is left out; null if it is used, or if the server has none.</summary>
    public string? Problem { get; init; }

    /// <summary>Of the last response for version 2.</summary>
    private string? V2Hash { get; init; }

    /// <summary>When to ask again after a failed request; null if the last ones were answered.</summary>
    private DateTimeOffset? RetryAt { get; init; }

    private TimeSpan RetryDelay { get; init; }

    public bool IsEmpty => V3 is null && Paths.Count == 0 && Definitions.Count == 0;

    /// <summary>Copies a definition, and removes the kinds of other group versions. kubectl would use it to validate them.</summary>
    internal static JsonObject Restrict(JsonNode definition, IReadOnlySet<(string?, string?)> versions)
    {
        JsonObject copy = definition.DeepClone().AsObject();
        JsonArray kinds = copy[OpenApiSchemas.KindsExtension] as JsonArray ?? [];
        kinds.RemoveAll(kind => IsForeign(kind, versions));
        if (kinds.Count == 0)
            copy.Remove(OpenApiSchemas.KindsExtension);
        return copy;
    }

    /// <summary>Removes the kinds of other group versions from a path's operations, which tell kubectl what a kind supports.</summary>
    internal static JsonNode? RestrictPath(JsonNode? path, IReadOnlySet<(string?, string?)> versions)
    {
        JsonNode? copy = path?.DeepClone();
        foreach (JsonObject operation in (copy as JsonObject ?? []).Select(member => member.Value).OfType<JsonObject>())
        {
            if (IsForeign(operation[OpenApiSchemas.KindsExtension], versions))
                operation.Remove(OpenApiSchemas.KindsExtension);
        }
        return copy;
    }

    private static bool IsForeign(JsonNode? kind, IReadOnlySet<(string?, string?)> versions) =>
        kind is not JsonObject named || !versions.Contains((JsonScalars.Text(named["group"]), JsonScalars.Text(named["version"])));

    /// <summary>Whether to ask a server again although it has not changed.</summary>
    internal bool IsDue(DateTimeOffset now) => RetryAt is null ? IsEmpty : now >= RetryAt;

    /// <summary>Ignores an invalid document, because clients use these only for help and validation. If a request fails, the
    /// earlier document is kept. Unchanged documents give an equal result.</summary>
    internal static async Task<AggregatedOpenApi> ReadAsync(AggregatedApi api, DateTimeOffset now, CancellationToken cancellationToken)
    {
        string root = $"/apis/{api.Group}/{api.Version}";
        AggregatedOpenApi known = api.OpenApi;
        byte[]? v3 = await GetAsync(api, $"/openapi/v3{root}", cancellationToken);
        byte[]? v2 = await GetAsync(api, "/openapi/v2", cancellationToken);
        AggregatedOpenApi read = (v2 is null ? known : known.WithV2(v2, root)) with
        {
            V3 = v3 is null || v3.AsSpan().SequenceEqual(known.V3) ? known.V3 : Parse(v3)?["openapi"] is null ? null : v3,
            RetryAt = null,
            RetryDelay = default,
        };
        if (v2 is not null && v3 is not null)
            return read;
        var delay = TimeSpan.FromTicks(Math.Clamp(known.RetryDelay.Ticks * 2, FirstRetry.Ticks, LongestRetry.Ticks));
        return read with { RetryAt = now + delay, RetryDelay = delay };
    }

    private AggregatedOpenApi WithV2(byte[] document, string root)
    {
        string hash = Convert.ToHexString(SHA256.HashData(document));
        return hash == V2Hash ? this : ReadV2(document, root) with { V2Hash = hash };
    }

    /// <summary>Pure. The result can be encoded in all forms.</summary>
    internal static AggregatedOpenApi ReadV2(byte[] document, string root)
    {
        if (Parse(document) is not { } v2 || v2["definitions"] is not JsonObject definitions)
            return document.Length == 0 ? None : None with { Problem = "it is not a JSON object with definitions" };
        var paths = new JsonObject((v2["paths"] as JsonObject ?? [])
            .Where(p => p.Key.TrimEnd('/') == root || p.Key.StartsWith(root + "/", StringComparison.Ordinal))
            .Select(p => KeyValuePair.Create(p.Key, p.Value?.DeepClone())));
        JsonObject parameters = v2["parameters"] as JsonObject ?? [];
        string? problem = FindInvalid("definition", definitions, d => OpenApiShapes.IsSchema(d) && IsReadable(d, definitions))
            ?? FindInvalid("path", paths, OpenApiShapes.IsPath)
            ?? FindInvalid("parameter", parameters, OpenApiShapes.IsParameter);
        // Encoding can replace a character with an escape sequence of six.
        if (problem is null && new[] { definitions, paths, parameters }.Sum(part => part.ToJsonString().Length) > MaxBytes)
            problem = "it is larger than 4 MiB when encoded";
        return problem is null ? new(null, paths, definitions) { Parameters = parameters } : None with { Problem = problem };
    }

    private static string? FindInvalid(string what, JsonObject members, Func<JsonNode?, bool> isValid) =>
        members.FirstOrDefault(m => !isValid(m.Value)).Key is { } name
            ? $"the {what} {name[..Math.Min(name.Length, 200)]} has an invalid type or reference"
            : null;

    /// <summary>kubectl rejects the merged document of all groups if it cannot read one schema.</summary>
    private static bool IsReadable(JsonNode? node, JsonObject definitions)
    {
        if (node is not JsonObject schema)
            return false;
        if (schema["$ref"] is { } reference)
            return schema["type"] is null && schema["properties"] is null && JsonScalars.Text(reference) is { } target
                && target.StartsWith(RefPrefix, StringComparison.Ordinal) && definitions.ContainsKey(target[RefPrefix.Length..]);
        return (schema["type"] is { } type ? JsonScalars.Text(type) : "object") switch
        {
            "array" => IsReadable(schema["items"], definitions),
            "object" => (schema["properties"] as JsonObject ?? []).All(p => IsReadable(p.Value, definitions))
                && (schema["additionalProperties"] is not JsonObject values || IsReadable(values, definitions)),
            var other => other is "string" or "number" or "integer" or "boolean",
        };
    }

    private static JsonObject? Parse(byte[] json)
    {
        try
        {
            return json.Length == 0 ? null : JsonTree.Parse(json) as JsonObject;
        }
        catch (JsonException)
        {
            return null;
        }
    }

    /// <returns>Empty if the document is missing, refused or too large. Null after a failure that may be temporary.</returns>
    private static async Task<byte[]?> GetAsync(AggregatedApi api, string path, CancellationToken cancellationToken)
    {
        using var request = new HttpRequestMessage(HttpMethod.Get, api.Server.Url + path);
        request.Headers.TryAddWithoutValidation("Accept", "application/json");
        FrontProxyIdentity.Set(request.Headers, FrontProxyIdentity.Aggregator);
        try
        {
            using HttpResponseMessage response = await api.Server.Invoker.SendAsync(request, cancellationToken);
            if (response.StatusCode != HttpStatusCode.OK)
                return (int)response.StatusCode is 429 or >= 500 ? null : [];
            await response.Content.LoadIntoBufferAsync(MaxBytes, cancellationToken);
            return await response.Content.ReadAsByteArrayAsync(cancellationToken);
        }
        catch (Exception e) when (e is HttpRequestException or IOException or OperationCanceledException)
        {
            return e is HttpRequestException { HttpRequestError: HttpRequestError.ConfigurationLimitExceeded } ? [] : null;
        }
    }
}
