using System.Text.Json.Nodes;
using Google.Protobuf;
using Microsoft.AspNetCore.Http;
using MiniKube.ControlPlane.ApiServer.Http.Discovery;
using MiniKube.ControlPlane.ApiServer.OpenApi;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.ControlPlane.ApiServer.Resources;
using MiniKube.Machinery.Api.Catalogue;

namespace MiniKube.ApiServer.Tests.Http.Discovery;

/// <summary>What clients learn of the API before they use it: discovery in both forms, OpenAPI v2 and v3.</summary>
public sealed class PublishedApiTests
{
    private static readonly IReadOnlyList<ResourceType> Served = new ResourceMap(ResourceTable.All).Types;
    private static readonly OpenApiEndpoints OpenApi = new(Served, "v1.36.0");
    private static readonly DiscoveryEndpoints Discovered = new(new DiscoveryDocuments(Served), "10.0.0.1:6443");

    [Theory] // the values of kube-apiserver
    [InlineData("", "v1", "pods", "xPOwRZ+Yhw8=")]
    [InlineData("events.k8s.io", "v1", "events", "r2yiGXH7wu8=")]
    [InlineData("autoscaling", "v1", "horizontalpodautoscalers", "qwQve8ut294=")]
    [InlineData("", "v1", "bindings", null)]
    public void A_stored_resource_has_the_hash_of_its_storage_version(string group, string version, string resource, string? hash)
    {
        var map = new ResourceMap(ResourceTable.All);
        var list = new DiscoveryDocuments(map.Types) { StorageVersionOf = map.StorageVersionOf }.ResourceList(group, version)!;
        Assert.Equal(hash, (string?)list["resources"]!.AsArray().Single(r => (string?)r!["name"] == resource)!["storageVersionHash"]);
    }

    [Fact]
    public void An_entry_that_only_has_subresources_has_an_empty_response_kind()
    {
        var machines = new ResourceType { Group = "example.com", Version = "v1", Kind = "", Plural = "machines" };
        var version = new DiscoveryDocuments([machines]).Aggregated(core: false)["items"]![0]!["versions"]![0]!;
        Assert.Equal("""{"group":"","version":"","kind":""}""", version["resources"]![0]!["responseKind"]!.ToJsonString());
    }

    [Fact]
    public async Task Aggregated_discovery_has_resources_with_subresources()
    {
        var answer = await AskAsync(Discovered.HandleAsync, "/apis",
            "application/json;g=apidiscovery.k8s.io;v=v2;as=APIGroupDiscoveryList,application/json");
        Assert.Equal("APIGroupDiscoveryList", (string?)answer["kind"]);
        var apps = answer["items"]!.AsArray().Single(g => (string?)g!["metadata"]!["name"] == "apps")!;
        var deployments = apps["versions"]![0]!["resources"]!.AsArray().Single(r => (string?)r!["resource"] == "deployments")!;
        Assert.Equal("deploy", (string?)deployments["shortNames"]![0]);
        Assert.Contains(deployments["subresources"]!.AsArray(),
            s => (string?)s!["subresource"] == "scale" && (string?)s["responseKind"]!["group"] == "autoscaling");
    }

    [Fact]
    public void The_largest_versions_are_left_out_if_controllers_could_not_read_the_document()
    {
        var added = Enumerable.Range(1, 3).Select(i => Served[0] with { Group = $"g{i}.io", Categories = [new('a', (4 - i) * 3_000_000)] });
        var groups = new DiscoveryDocuments([.. Served, .. added]).Aggregated(core: false)["items"]!.AsArray();
        var stale = Assert.Single(groups, g => (string?)g!["versions"]![0]!["freshness"] == "Stale")!;
        Assert.Equal("g1.io", (string?)stale["metadata"]!["name"]);
        Assert.Empty(stale["versions"]![0]!["resources"]!.AsArray());
    }

    [Theory]
    [InlineData("/api", "APIVersions")]
    [InlineData("/api/v1", "APIResourceList")]
    [InlineData("/apis", "APIGroupList")]
    [InlineData("/apis/apps", "APIGroup")]
    [InlineData("/apis/apps/v1", "APIResourceList")]
    public async Task Legacy_discovery_answers(string path, string kind)
    {
        Assert.True(Discovered.Knows(path));
        Assert.Equal(kind, (string?)(await AskAsync(Discovered.HandleAsync, path, "application/json"))["kind"]);
    }

    [Theory]
    [InlineData("/apis/nothing")]
    [InlineData("/apis/apps/v9")]
    [InlineData("/api/v1/pods")]
    public void Other_paths_are_not_discovery(string path) => Assert.False(Discovered.Knows(path));

    [Fact]
    public void A_version_that_a_definition_adds_to_a_built_in_group_is_not_preferred()
    {
        var added = new ResourceType { Group = "storage.k8s.io", Version = "v9", Kind = "Thing", Plural = "things" };
        var group = new DiscoveryDocuments([.. Served, added]).Group("storage.k8s.io")!;
        Assert.Equal("v1", (string?)group["preferredVersion"]!["version"]);
    }

    [Fact]
    public async Task OpenApi_v3_offers_patch_parameters_that_kubectl_looks_for()
    {
        var index = await AskAsync(OpenApi.HandleAsync, "/openapi/v3", "application/json");
        Assert.StartsWith("/openapi/v3/apis/apps/v1?hash=", (string?)index["paths"]!["apis/apps/v1"]!["serverRelativeURL"],
            StringComparison.Ordinal);
        var apps = await AskAsync(OpenApi.HandleAsync, "/openapi/v3/apis/apps/v1", "application/json");
        var patch = apps["paths"]!["/apis/apps/v1/namespaces/{namespace}/deployments/{name}"]!["patch"]!;
        Assert.Equal("Deployment", (string?)patch["x-kubernetes-group-version-kind"]!["kind"]);
        Assert.Contains(patch["parameters"]!.AsArray(), p => (string?)p!["name"] == "fieldValidation");
        Assert.NotNull(apps["components"]!["schemas"]!["io.k8s.api.core.v1.PodSpec"]);
    }

    [Fact]
    public async Task References_stand_beside_their_description_in_v2_and_inside_allOf_in_v3()
    {
        const string Pod = "io.k8s.api.core.v1.Pod";
        var v2 = (await AskAsync(OpenApi.HandleAsync, "/openapi/v2", "application/json"))["definitions"]![Pod]!["properties"]!["spec"]!;
        Assert.Equal("#/definitions/io.k8s.api.core.v1.PodSpec", (string?)v2["$ref"]);
        Assert.NotNull(v2["description"]);
        var v3 = (await AskAsync(OpenApi.HandleAsync, "/openapi/v3/api/v1",
            "application/json"))["components"]!["schemas"]![Pod]!["properties"]!["spec"]!;
        Assert.Equal("#/components/schemas/io.k8s.api.core.v1.PodSpec", (string?)v3["allOf"]![0]!["$ref"]);
        Assert.Null(v3["$ref"]);
    }

    [Fact]
    public async Task Every_reference_of_OpenApi_v2_has_its_definition()
    {
        var document = await AskAsync(OpenApi.HandleAsync, "/openapi/v2", "application/json");
        var definitions = document["definitions"]!.AsObject();
        var dangling = References(document).Where(r => !definitions.ContainsKey(r["#/definitions/".Length..])).Distinct();
        Assert.Empty(dangling);
        Assert.Equal("name",
            (string?)definitions["io.k8s.api.core.v1.PodSpec"]!["properties"]!["containers"]!["x-kubernetes-patch-merge-key"]);
    }

    [Fact]
    public void The_protobuf_form_has_no_defaults() => Assert.Equal(
        Encoded(new() { ["icon"] = new JsonObject() }),
        Encoded(new() { ["icon"] = new JsonObject { ["default"] = "\U0001F680" } }));

    [Fact]
    public async Task The_protobuf_form_has_the_kind_the_media_types_and_the_query_parameters_of_a_patch()
    {
        var http = Context("/openapi/v2", OpenApiProtobuf.MediaType);
        await OpenApi.HandleAsync(http);

        var path = Fields(ByteString.CopyFrom(((MemoryStream)http.Response.Body).ToArray()), 8, 2)
            .Single(p => Fields(p, 1).Single().ToStringUtf8() == "/apis/apps/v1/namespaces/{namespace}/deployments/{name}");
        var patch = Fields(path, 2, 8).Single();
        Assert.Equal(["dryRun", "fieldManager", "fieldValidation", "force"], Fields(patch, 8, 1, 2, 3, 4).Select(n => n.ToStringUtf8()));
        Assert.Contains("application/strategic-merge-patch+json", Fields(patch, 7).Select(type => type.ToStringUtf8()));
        Assert.Equal("x-kubernetes-group-version-kind", Fields(patch, 13, 1).Single().ToStringUtf8());
        Assert.Equal("""{"group":"apps","kind":"Deployment","version":"v1"}""", Fields(patch, 13, 2, 2).Single().ToStringUtf8().TrimEnd());
    }

    [Fact]
    public void The_protobuf_form_does_not_copy_a_text_for_each_level_around_it()
    {
        const int Levels = 55;
        var text = new string('\u00e9', 100_000);
        var schema = new JsonObject { ["description"] = text };
        for (var i = 0; i < Levels; i++) schema = new JsonObject { ["items"] = schema };

        var before = GC.GetAllocatedBytesForCurrentThread();
        var encoded = Encoded(new() { ["deep"] = schema });

        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, 10L * encoded.Length);
        var message = Fields(ByteString.CopyFrom(encoded), 9, 1, 2).Single();
        for (var i = 0; i < Levels; i++) message = Fields(message, 23, 1).Single();
        Assert.Equal(text, Fields(message, 4).Single().ToStringUtf8());
    }

    [Fact]
    public void Malformed_paths_do_not_break_the_protobuf_form() => Assert.NotEmpty(OpenApiProtobuf.Encode(JsonNode.Parse("""
        {"swagger":"2.0","info":{"title":"t","version":"v"},"definitions":{},"paths":{"/a":null,"/b":[],"/c":{"patch":1},
         "/d":{"patch":{"parameters":{}}},"/e":{"patch":{"parameters":[null,1,{"in":[]},{"in":"query","name":1}]}}}}
        """)!.AsObject()));

    [Fact]
    public async Task Unchanged_document_is_not_sent_again()
    {
        var http = Context("/api/v1", "application/json");
        await Discovered.HandleAsync(http);
        var again = Context("/api/v1", "application/json");
        again.Request.Headers.IfNoneMatch = http.Response.Headers.ETag;
        await Discovered.HandleAsync(again);
        Assert.Equal(StatusCodes.Status304NotModified, again.Response.StatusCode);
    }

    /// <summary>Follows field numbers through nested messages, all of whose fields are length-delimited.</summary>
    private static List<ByteString> Fields(ByteString message, params int[] numbers)
    {
        if (numbers.Length == 0)
            return [message];
        List<ByteString> found = [];
        using var input = message.CreateCodedInput();
        while (input.ReadTag() is > 0 and var tag)
        {
            var value = input.ReadBytes();
            if (WireFormat.GetTagFieldNumber(tag) == numbers[0])
                found.AddRange(Fields(value, numbers[1..]));
        }
        return found;
    }

    private static IEnumerable<string> References(JsonNode? node) => node switch
    {
        JsonObject o => o.SelectMany(p => p.Key == "$ref" && p.Value is JsonValue v ? [(string)v!] : References(p.Value)),
        JsonArray a => a.SelectMany(References),
        _ => [],
    };

    private static async Task<JsonNode> AskAsync(Func<HttpContext, Task> handle, string path, string accept)
    {
        var http = Context(path, accept);
        await handle(http);
        return JsonNode.Parse(((MemoryStream)http.Response.Body).ToArray())!;
    }

    private static DefaultHttpContext Context(string path, string accept)
    {
        var http = new DefaultHttpContext();
        http.Request.Method = "GET";
        http.Request.Path = path;
        http.Request.Headers.Accept = accept;
        http.Response.Body = new MemoryStream();
        return http;
    }

    private static byte[] Encoded(JsonObject definitions) => OpenApiProtobuf.Encode(new()
    {
        ["swagger"] = "2.0",
        ["info"] = new JsonObject { ["title"] = "", ["version"] = "" },
        ["paths"] = new JsonObject(),
        ["definitions"] = definitions,
    });
}
