using System.Collections.Concurrent;
using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Http;
using MiniKube.ControlPlane.ApiServer.Aggregation;
using MiniKube.ControlPlane.ApiServer.Objects.Protections;
using MiniKube.ControlPlane.ApiServer.OpenApi;
using MiniKube.Machinery.Api.Catalogue;
using MiniKube.Machinery.Api.Errors;

namespace MiniKube.ControlPlane.ApiServer.Http.Discovery;

/// <summary>Answers <c>/openapi/v2</c>, <c>/openapi/v3</c> and <c>/openapi/v3/…</c>. Documents are built when first asked for.</summary>
public sealed class OpenApiEndpoints
{
    private const string Prefix = "/openapi/v3/";
    private const string Json = "application/json";

    private readonly IReadOnlyList<ResourceType> _resources;
    private readonly string _version;
    private readonly string[] _groupVersions;
    private readonly IReadOnlyList<AggregatedApi> _aggregated;
    private readonly Dictionary<string, byte[]> _aggregatedV3 = new(StringComparer.Ordinal);
    private readonly NewestDocuments _v2;
    private readonly ConcurrentDictionary<string, StaticDocument> _encoded = new(StringComparer.Ordinal);

    /// <param name="resources">Everything served.</param>
    /// <param name="version">The server's version.</param>
    /// <param name="previous">What was published before: the documents that have not changed are taken from there. From now on, it
    /// answers with this instance's <c>/openapi/v2</c>.</param>
    /// <param name="aggregated">What other servers serve.</param>
    public OpenApiEndpoints(IReadOnlyList<ResourceType> resources, string version, OpenApiEndpoints? previous = null,
        IReadOnlyList<AggregatedApi>? aggregated = null)
    {
        _aggregated = [.. (aggregated ?? []).OrderBy(api => api.Name, StringComparer.Ordinal)];
        _resources = resources;
        _version = version;
        foreach (var api in _aggregated)
        {
            if (api.OpenApi.V3 is { } document) _aggregatedV3[$"apis/{api.Group}/{api.Version}"] = document;
        }

        _groupVersions = [.. resources.Select(r => r.Root[1..]).Union(_aggregatedV3.Keys)];
        _v2 = previous?._v2 ?? new NewestDocuments(new SemaphoreSlim(1));
        if (previous is null || !HasSameV2(previous)) _v2.Replace(BuildV2);
        foreach (var path in _groupVersions)
        {
            if (previous?._encoded.GetValueOrDefault(Prefix + path) is { } document && HasSameV3(previous, path))
                _encoded[Prefix + path] = document;
        }
    }

    /// <summary>A custom resource whose schema cannot be read is left out. Its own requests fail with the reason.</summary>
    private IReadOnlyList<ResourceType> Described => field ??= [.. _resources.Where(HasSchema)];

    public bool Knows(string path) =>
        path is "/openapi/v2" or "/openapi/v3" || (path.StartsWith(Prefix, StringComparison.Ordinal)
            && _groupVersions.Contains(path[Prefix.Length..]));

    /// <summary>Answers a GET of a path that <see cref="Knows"/> it, in JSON; v2 also in protobuf.</summary>
    public Task HandleAsync(HttpContext http)
    {
        var path = http.Request.Path.Value!;
        var accept = http.Request.Headers.Accept.ToString();
        if (path == "/openapi/v2" && accept.Contains("proto-openapi.spec.v2", StringComparison.Ordinal))
            return WriteV2Async(http, OpenApiProtobuf.MediaType);
        if (accept.Length > 0 && !accept.Contains("json", StringComparison.Ordinal) && !accept.Contains("*/*", StringComparison.Ordinal))
        {
            http.Response.StatusCode = StatusCodes.Status406NotAcceptable;
            return Task.CompletedTask;
        }

        return path == "/openapi/v2" ? WriteV2Async(http, Json) : EncodedV3(path, http.RequestAborted).WriteAsync(http);
    }

    private bool HasSameV2(OpenApiEndpoints other) =>
        _resources.SequenceEqual(other._resources) && _aggregated.Select(V2Source).SequenceEqual(other._aggregated.Select(V2Source));

    private static (string, string, JsonObject, JsonObject) V2Source(AggregatedApi api) =>
        (api.Group, api.Version, api.OpenApi.Paths, api.OpenApi.Definitions);

    private bool HasSameV3(OpenApiEndpoints other, string path) =>
        _aggregatedV3.GetValueOrDefault(path) == other._aggregatedV3.GetValueOrDefault(path) && Rows(path).SequenceEqual(other.Rows(path));

    private async Task WriteV2Async(HttpContext http, string mediaType) =>
        await (await _v2.GetAsync(mediaType, http.RequestAborted)).WriteAsync(http);

    /// <summary>Returns the cached document, or builds it. The number of concurrent builds is limited.</summary>
    private StaticDocument EncodedV3(string path, CancellationToken cancellationToken) =>
        _encoded.GetValueOrDefault(path) ?? LongWork.Printing.InTurn("/openapi", () => _encoded.GetOrAdd(path, BuildV3), cancellationToken);

    private StaticDocument BuildV2(string mediaType) => mediaType == Json ? new(V2(), Json) : new(OpenApiProtobuf.Encode(V2()), mediaType);

    private StaticDocument BuildV3(string path) =>
        path == "/openapi/v3" ? new(V3Index(), Json)
        : _aggregatedV3.TryGetValue(path[Prefix.Length..], out var document) ? new(document, Json)
        : new(V3(path[Prefix.Length..]), Json);

    private JsonObject V2()
    {
        var schemas = new OpenApiSchemas(v3: false, Described);
        var (paths, definitions) = (new OpenApiPaths(schemas, v3: false).Of(Described), schemas.All());
        HashSet<(string?, string?)> versions = [.. _aggregated.Select(api => (api.Group, api.Version))]; // one server can have several
        JsonObject parameters = [];
        foreach (var api in _aggregated)
        {
            foreach (var (name, value) in api.OpenApi.Parameters) parameters.TryAdd(name, value!.DeepClone());
            foreach (var (path, value) in api.OpenApi.Paths) paths.TryAdd(path, AggregatedOpenApi.RestrictPath(value, versions));
            foreach (var (name, value) in api.OpenApi.Definitions) definitions.TryAdd(name, AggregatedOpenApi.Restrict(value!, versions));
        }

        var document = new JsonObject { ["swagger"] = "2.0", ["info"] = Info(), ["paths"] = paths, ["definitions"] = definitions };
        if (parameters.Count > 0) document["parameters"] = parameters;
        return document;
    }

    private JsonObject V3Index() => new()
    {
        ["paths"] = new JsonObject(
            _groupVersions.Select(
                p => KeyValuePair.Create(p,
                    (JsonNode?)new JsonObject
                    {
                        ["serverRelativeURL"] =
                        $"{Prefix}{p}?hash={_encoded.GetOrAdd(Prefix + p, BuildV3).Hash}"
                    }))),
    };

    private JsonObject V3(string path)
    {
        var schemas = new OpenApiSchemas(v3: true, Described);
        List<ResourceType> rows = [.. Rows(path).Where(HasSchema)];
        string[] always = [OpenApiSchemas.DeleteOptions, OpenApiSchemas.Status, OpenApiSchemas.WatchEvent];
        var types = rows.SelectMany(r => r.Subresources.Select(s => s.Schema).Append(r.Schema)).Select(s => s?.ApiName).OfType<string>();
        var lists = rows.Where(r => r.Verbs.Contains("list")).Select(OpenApiSchemas.ListName);
        return new JsonObject
        {
            ["openapi"] = "3.0.0",
            ["info"] = Info(),
            ["paths"] = new OpenApiPaths(schemas, v3: true).Of(rows),
            ["components"] = new JsonObject { ["schemas"] = schemas.Reachable([.. types, .. lists, .. always]) },
        };
    }

    private IEnumerable<ResourceType> Rows(string path) =>
        _resources.Where(r => path.Length + 1 == r.Root.Length && r.Root.EndsWith(path, StringComparison.Ordinal));

    private static bool HasSchema(ResourceType resource)
    {
        try
        {
            return resource.Schema is not null;
        }
        catch (StatusException)
        {
            return false;
        }
    }

    private JsonObject Info() => new() { ["title"] = "Kubernetes", ["version"] = _version };
}
