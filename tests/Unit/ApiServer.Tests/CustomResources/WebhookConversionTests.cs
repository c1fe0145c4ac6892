using System.Text;
using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Http;
using MiniKube.ApiServer.Tests.Fakes;
using MiniKube.ControlPlane.ApiServer.CustomResources;
using MiniKube.ControlPlane.ApiServer.Resources;
using MiniKube.ControlPlane.ApiServer.Storage;
using MiniKube.Machinery.Api;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Selectors;
using MiniKube.Machinery.Api.Types.ApiExtensions;

namespace MiniKube.ApiServer.Tests.CustomResources;

/// <summary>Objects are stored as v1 with <c>hostPort</c>, and served as v2 with <c>host</c> and <c>port</c>, too.</summary>
public sealed class WebhookConversionTests : IAsyncLifetime
{
    private readonly InMemoryObjects _objects = new();
    private Func<JsonObject, string, JsonObject> _convert = Convert;
    private FakeWebhook _hook = null!;
    private ResourceDescriptor _v2 = null!;

    public async Task InitializeAsync()
    {
        _hook = await FakeWebhook.StartAsync(_objects, AnswerAsync);
        var definition = ApiJson.Deserialize<CustomResourceDefinition>(Encoding.UTF8.GetBytes("""
            {"metadata":{"name":"peers.example.com"},"status":{"acceptedNames":{"plural":"peers","kind":"Peer"}},
             "spec":{"group":"example.com","scope":"Namespaced","names":{"plural":"peers","kind":"Peer"},
              "conversion":{"strategy":"Webhook","webhook":{"clientConfig":CLIENT,"conversionReviewVersions":["v1"]}},
              "versions":[
               {"name":"v1","served":true,"storage":true,"schema":{"openAPIV3Schema":{"type":"object","properties":{"hostPort":{"type":"string"}}}}},
               {"name":"v2","served":true,"storage":false,"selectableFields":[{"jsonPath":".host"}],
                "schema":{"openAPIV3Schema":{"type":"object","properties":{
                "host":{"type":"string"},"port":{"type":"string"},"mode":{"type":"string","default":"tcp"}}}}}]}}
            """.Replace("CLIENT", _hook.Client, StringComparison.Ordinal)));
        _v2 = CustomResourceDescriptors.Of(definition, FakeWebhook.Clients(_objects)).Single(r => r.Version == "v2");
    }

    public async Task DisposeAsync() => await _hook.DisposeAsync();

    [Fact]
    public async Task A_list_is_converted_with_one_request_and_remembered()
    {
        StoredObject[] stored = [Stored("a", "example.com/v1", "\"hostPort\":\"x:1\""), Stored("b", "example.com/v2", "\"host\":\"y\""),
            Stored("c", "example.com/v1", "\"hostPort\":\"z:3\"")];
        for (var i = 0; i < 2; i++)
        {
            var served = await _v2.ToServedAsync(stored, default);
            Assert.Equal(["x:1:tcp", "y::tcp", "z:3:tcp"], served.Select(o => o.Parse()).Select(o => $"{o["host"]}:{o["port"]}:{o["mode"]}"));
            Assert.All(served, o => Assert.Equal("example.com/v2", (string)o.Parse()["apiVersion"]!));
        }

        Assert.Equal(2, Assert.Single(_hook.Requests)["objects"]!.AsArray().Count);
    }

    [Fact]
    public async Task Fields_are_selected_after_the_conversion()
    {
        var filter = new ObjectFilter(_v2, "", Selector.Everything, FieldSelector.Parse("host=x,metadata.name!=d"));
        StoredObject[] stored = [Stored("a", "example.com/v1", "\"hostPort\":\"x:1\""), Stored("b", "example.com/v2", "\"host\":\"x\""),
            Stored("c", "example.com/v1", "\"hostPort\":\"z:3\""), Stored("d", "example.com/v2", "\"host\":\"x\"")];
        var served = await _v2.ToServedAsync([.. stored.Where(filter.Matches)], default);
        Assert.Equal(["a", "b"], served.Where(filter.MatchesConverted).Select(o => o.Name));
    }

    [Fact]
    public async Task A_write_is_converted_to_the_stored_version()
    {
        var document = Requests.Json("""{"apiVersion":"example.com/v2","kind":"Peer","metadata":{"name":"a"},"host":"x","port":"1"}""");
        var stored = await _v2.ToStoredAsync(document, default);
        Assert.Equal(("example.com/v1", "x:1"), ((string)stored["apiVersion"]!, (string)stored["hostPort"]!));
    }

    [Theory]
    [InlineData("name", "conversion webhook for example.com/v1, Kind=Peer returned invalid converted object at index 0: invalid name (expected a, received other)")]
    [InlineData("version", "conversion webhook for example.com/v1, Kind=Peer returned invalid converted object at index 0: invalid groupVersion (expected example.com/v2, received v9)")]
    [InlineData("failure", "conversion webhook for example.com/v1, Kind=Peer failed: cannot")]
    public async Task A_failure_is_explained_and_not_remembered(string kind, string why)
    {
        _convert = (obj, version) =>
        {
            if (kind == "failure") throw new InvalidOperationException("cannot");
            var converted = Convert(obj, version);
            if (kind == "name") converted["metadata"]!["name"] = "other";
            else converted["apiVersion"] = "v9";
            return converted;
        };
        var stored = Stored("a", "example.com/v1", "\"hostPort\":\"x:1\"");
        var failure = await Assert.ThrowsAsync<StatusException>(() => _v2.ToServedAsync(stored, default).AsTask());
        Assert.Equal((500, why), (failure.Code, failure.Message));
        _convert = Convert;
        Assert.Equal("x", (string)(await _v2.ToServedAsync(stored, default)).Parse()["host"]!);
    }

    private StoredObject Stored(string name, string version, string members) => ObjectCodec.Decode(_v2, $"default/{name}",
        Encoding.UTF8.GetBytes($$$"""{"apiVersion":"{{{version}}}","kind":"Peer","metadata":{"name":"{{{name}}}"},{{{members}}}}"""), 7);

    private static JsonObject Convert(JsonObject obj, string version)
    {
        var converted = obj.DeepClone().AsObject();
        converted["apiVersion"] = version;
        if (version.EndsWith("v2", StringComparison.Ordinal))
        {
            var parts = ((string)obj["hostPort"]!).Split(':');
            converted.Remove("hostPort");
            (converted["host"], converted["port"]) = (parts[0], parts[1]);
        }
        else
        {
            converted["hostPort"] = $"{obj["host"]}:{obj["port"]}";
        }

        return converted;
    }

    private async Task AnswerAsync(HttpContext http, JsonObject review)
    {
        var request = review["request"]!;
        var response = new JsonObject { ["uid"] = request["uid"]!.DeepClone() };
        try
        {
            response["convertedObjects"] = new JsonArray([.. request["objects"]!.AsArray()
                .Select(o => _convert(o!.AsObject(), (string)request["desiredAPIVersion"]!))]);
            response["result"] = new JsonObject { ["status"] = "Success" };
        }
        catch (InvalidOperationException e)
        {
            response["result"] = new JsonObject { ["status"] = "Failure", ["message"] = e.Message };
        }

        await http.Response.WriteAsync(new JsonObject
        {
            ["kind"] = "ConversionReview",
            ["apiVersion"] = "apiextensions.k8s.io/v1",
            ["response"] = response,
        }.ToJsonString());
    }
}
