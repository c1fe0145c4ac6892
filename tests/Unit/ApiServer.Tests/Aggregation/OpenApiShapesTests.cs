using System.Text;
using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Http;
using MiniKube.ControlPlane.ApiServer.Aggregation;
using MiniKube.ControlPlane.ApiServer.Http.Discovery;
using MiniKube.Machinery.Api.Catalogue;
using MiniKube.Machinery.Api.Types.Apps;

namespace MiniKube.ApiServer.Tests.Aggregation;

public sealed class OpenApiShapesTests
{
    private const string Root = "/apis/example.com/v1";

    [Theory]
    [InlineData("""{"type":"string","maxLength":"x"}""")]
    [InlineData("""{"type":"string","MAXLENGTH":"x"}""")]
    [InlineData("""{"maxItem\u017f":"x"}""")]
    [InlineData("""{"maxLength":1.5}""")]
    [InlineData("""{"maxLength":9223372036854775808}""")]
    [InlineData("""{"oneOf":3}""")]
    [InlineData("""{"not":{"$ref":"#/%zz"}}""")]
    [InlineData("""{"x-kubernetes-group-version-kind":[{"group":"example.com","version":"v1","kind":1}]}""")]
    public void A_definition_with_a_wrong_type_is_named(string definition) =>
        Assert.Equal("the definition a has an invalid type or reference", Read($$"""{"definitions":{"a":{{definition}} } }""").Problem);

    [Theory]
    [InlineData("null")]
    [InlineData("""{"get":{"responses":{"2XX":{}}}}""")]
    [InlineData("""{"get":{"responses":{"Default":{}}}}""")]
    [InlineData("""{"get":{"parameters":7}}""")]
    [InlineData("""{"parameters":[{"required":[]}]}""")]
    [InlineData("""{"put":{"responses":{"200":{"schema":{"required":true}}}}}""")]
    public void A_path_with_a_wrong_type_is_named(string path) => Assert.Equal($"the path {Root} has an invalid type or reference",
        Read($$"""{"definitions":{},"paths":{"{{Root}}":{{path}} } }""").Problem);

    [Fact]
    public void Responses_may_have_extensions() =>
        Assert.Null(Read("""{"definitions":{},"paths":{"/apis/example.com/v1":{"get":{"responses":{"x-a":"b"}}}}}""").Problem);

    [Fact]
    public void A_parameter_with_a_wrong_type_is_named() => Assert.Equal("the parameter a has an invalid type or reference",
        Read("""{"definitions":{},"parameters":{"a":{"name":1}}}""").Problem);

    [Fact]
    public async Task The_parameters_that_paths_refer_to_are_published()
    {
        var openApi = Read("""{"definitions":{"a":{"maximum":1.5,"maxLength":2}},"parameters":{"limit-1":{"name":"limit"}}}""");
        var api = new AggregatedApi("", "", new() { Group = "example.com", Version = "v1" }, null!) { OpenApi = openApi };

        JsonNode published = JsonNode.Parse(await GetAsync(new OpenApiEndpoints([], "v1.36.0", null, [api])))!;

        Assert.Equal("limit", (string?)published["parameters"]!["limit-1"]!["name"]);
    }

    [Fact]
    public async Task The_document_of_this_server_is_valid()
    {
        string document = await GetAsync(new OpenApiEndpoints([BuiltInResources.Of<Deployment>()], "v1.36.0"));
        var read = AggregatedOpenApi.ReadV2(Encoding.UTF8.GetBytes(document), "/apis/apps/v1");
        Assert.Null(read.Problem);
        Assert.NotEmpty(read.Paths);
    }

    private static AggregatedOpenApi Read(string document) => AggregatedOpenApi.ReadV2(Encoding.UTF8.GetBytes(document), Root);

    private static async Task<string> GetAsync(OpenApiEndpoints endpoints)
    {
        using var body = new MemoryStream();
        var http = new DefaultHttpContext { Request = { Method = "GET", Path = "/openapi/v2" }, Response = { Body = body } };
        await endpoints.HandleAsync(http);
        return Encoding.UTF8.GetString(body.ToArray());
    }
}
