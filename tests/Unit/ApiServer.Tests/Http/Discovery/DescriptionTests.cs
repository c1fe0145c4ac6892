using System.Text.Json;
using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Http;
using MiniKube.ControlPlane.ApiServer.Aggregation;
using MiniKube.ControlPlane.ApiServer.Http.Discovery;
using MiniKube.ControlPlane.ApiServer.Http.Pipeline;
using MiniKube.ControlPlane.ApiServer.Resources;
using MiniKube.ControlPlane.ApiServer.Storage;
using MiniKube.Machinery.Api;
using MiniKube.Machinery.Api.Catalogue;
using MiniKube.Machinery.Api.Schema;
using MiniKube.Machinery.Api.Types.ApiRegistration;

namespace MiniKube.ApiServer.Tests.Http.Discovery;

/// <summary>The texts that <c>kubectl explain</c> shows, as the OpenAPI documents serve them.</summary>
public sealed class DescriptionTests
{
    private const string MetricsPath = "/openapi/v3/apis/metrics.k8s.io/v1beta1";
    private const string PodMetrics = "io.k8s.metrics.pkg.apis.metrics.v1beta1.PodMetrics";

    private static readonly ResourceType[] Metrics =
    [
        new() { Group = "metrics.k8s.io", Version = "v1beta1", Kind = "NodeMetrics", Plural = "nodes", Namespaced = false },
        new() { Group = "metrics.k8s.io", Version = "v1beta1", Kind = "PodMetrics", Plural = "pods" },
    ];

    private static readonly AggregatedApi MetricsServer =
        new("", "", new APIServiceSpec { Group = "metrics.k8s.io", Version = "v1beta1" }, null!) { Resources = Metrics };

    [Theory]
    [InlineData("v2")]
    [InlineData("v3")]
    public async Task Every_type_and_field_has_a_sentence(string version)
    {
        var documents = await DocumentsAsync(Server(new() { Current = [MetricsServer] }), version);
        var schemas = documents.SelectMany(SchemasOf).DistinctBy(schema => schema.Key).ToList();

        Assert.Contains(schemas, schema => schema.Key == "io.k8s.api.core.v1.PodSpec");
        Assert.Empty(schemas.SelectMany(schema => Undescribed(schema.Key, schema.Value!)));
    }

    [Theory]
    [InlineData("v2")]
    [InlineData("v3")]
    public async Task Every_parameter_has_a_sentence(string version)
    {
        var parameters = (await DocumentsAsync(Server(new()), version)).SelectMany(document => document["paths"]!.AsObject())
            .SelectMany(path => path.Value!.AsObject())
            .SelectMany(member => member.Value as JsonArray ?? member.Value!["parameters"]?.AsArray() ?? [])
            .Where(parameter => (string?)parameter!["in"] != "body").ToList();

        Assert.NotEmpty(parameters);
        Assert.Empty(parameters.Where(p => !IsSentence((string)p!["name"]!, p)).Select(p => (string?)p!["name"]).Distinct());
    }

    [Fact]
    public async Task What_the_server_adds_to_a_custom_resource_is_described()
    {
        var schemas = await WidgetSchemasAsync();

        Assert.Empty(Undescribed("WidgetList", schemas["com.example.v1.WidgetList"]!));
        Assert.Equal(["Widget", "Widget.size"], Undescribed("Widget", schemas["com.example.v1.Widget"]!));
    }

    [Fact]
    public async Task The_words_that_the_conformance_suite_looks_for_are_there()
    {
        var schemas = await WidgetSchemasAsync();

        Assert.StartsWith("APIVersion defines", Of("com.example.v1.Widget", "apiVersion"), StringComparison.Ordinal);
        Assert.StartsWith("Standard object's metadata", Of("com.example.v1.Widget", "metadata"), StringComparison.Ordinal);
        Assert.StartsWith("CreationTimestamp is a timestamp", Of("io.k8s.apimachinery.pkg.apis.meta.v1.ObjectMeta", "creationTimestamp"),
            StringComparison.Ordinal);

        string? Of(string type, string field) => (string?)schemas[type]!["properties"]![field]!["description"];
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task The_metrics_API_is_described_for_a_server_without_documents(bool isEmbedded)
    {
        var document = await GetAsync(Server(isEmbedded ? new() { Embedded = Metrics } : new() { Current = [MetricsServer] }), MetricsPath);

        var pods = document?["components"]!["schemas"]![PodMetrics];
        Assert.NotNull(pods);
        Assert.Equal("PodMetrics", (string?)pods["x-kubernetes-group-version-kind"]![0]!["kind"]);
        Assert.Equal(["apiVersion", "kind", "metadata", "timestamp", "window", "containers"],
            pods["properties"]!.AsObject().Select(property => property.Key));
        Assert.Equal(["get", "parameters"],
            document!["paths"]!["/apis/metrics.k8s.io/v1beta1/namespaces/{namespace}/pods"]!.AsObject().Select(member => member.Key));
    }

    [Fact]
    public async Task The_metrics_API_is_not_described_if_it_is_absent_or_its_server_has_documents()
    {
        var own = MetricsServer with { OpenApi = new AggregatedOpenApi(null, [], new() { ["own"] = new JsonObject() }) };
        foreach (var apis in (AggregatedApis[])[new(), new() { Current = [own], Embedded = Metrics }])
        {
            Assert.Null(await GetAsync(Server(apis), MetricsPath));
            Assert.Null((await GetAsync(Server(apis), "/openapi/v2"))!["definitions"]![PodMetrics]);
        }
    }

    /// <summary>The paths of the schema and of the fields within it that lack a description.</summary>
    private static IEnumerable<string> Undescribed(string path, JsonNode schema) =>
        IsSentence(path.Split('.')[^1], schema) ? UndescribedFields(path, schema) : UndescribedFields(path, schema).Prepend(path);

    private static IEnumerable<string> UndescribedFields(string path, JsonNode schema) =>
        (schema["items"] ?? schema["additionalProperties"]) is { } element
            ? UndescribedFields(path, element)
            : (schema["properties"]?.AsObject() ?? []).SelectMany(field => Undescribed($"{path}.{field.Key}", field.Value!));

    /// <summary>A description that is only the name, such as "The key.", does not count.</summary>
    private static bool IsSentence(string name, JsonNode described) => (string?)described["description"] is [.. var text, '.']
        && string.Concat(text.ToUpperInvariant().Split(' ').Where(word => word is not ("THE" or "A" or "AN"))) is { Length: > 0 } words
        && !words.Equals(name, StringComparison.OrdinalIgnoreCase);

    private static JsonObject SchemasOf(JsonNode document) => (document["definitions"] ?? document["components"]!["schemas"]!).AsObject();

    private static async Task<JsonObject> WidgetSchemasAsync()
    {
        var schema = OpenApiSchemaReader.ReadKind(JsonElement.Parse("""{"type":"object","properties":{"size":{"type":"integer"}}}"""),
            new ApiKindAttribute("example.com", "v1", "Widget"), "com.example.v1.Widget");
        var widgets = new ResourceType { Group = "example.com", Version = "v1", Kind = "Widget", Plural = "widgets", Schema = schema };
        return SchemasOf((await GetAsync(new OpenApiEndpoints([widgets], "v1.36.0").HandleAsync, "/openapi/v3/apis/example.com/v1"))!);
    }

    private static RequestDelegate Server(AggregatedApis apis)
    {
        var documents = new PublishedDocuments(new ServedResources(null!, ResourceTable.All), apis, "10.0.0.1:6443", "v1.36.0");
        return http => documents.TryHandleAsync(http).AsTask();
    }

    private static async Task<JsonNode[]> DocumentsAsync(RequestDelegate server, string version)
    {
        var root = (await GetAsync(server, $"/openapi/{version}"))!;
        return version == "v2"
            ? [root]
            : await Task.WhenAll(root["paths"]!.AsObject().Select(async path => (await GetAsync(server, $"/openapi/v3/{path.Key}"))!));
    }

    /// <returns>Null if the path is not served.</returns>
    private static async Task<JsonNode?> GetAsync(RequestDelegate server, string path)
    {
        using var body = new MemoryStream();
        await server(new DefaultHttpContext { Request = { Method = "GET", Path = path }, Response = { Body = body } });
        return body.Length == 0 ? null : JsonNode.Parse(body.ToArray());
    }
}
