using System.Text;
using System.Text.Json.Nodes;
using MiniKube.Integration.Tests.Answers;
using MiniKube.Integration.Tests.ApiServer;
using MiniKube.Integration.Tests.Parts;
using MiniKube.Machinery.Api.Catalogue;

namespace MiniKube.Integration.Tests.Forms;

/// <summary>A native API server and an ordinary one share a store.</summary>
[Trait("Form", "Native")]
public sealed class SameApiTests : IAsyncLifetime
{
    private const string Json = "application/json", Protobuf = "application/vnd.kubernetes.protobuf";

    private EtcdProcess _etcd = null!;
    private RunningApiServer _native = null!, _ordinary = null!;

    public async ValueTask InitializeAsync()
    {
        _etcd = await EtcdProcess.StartAsync();
        (_native, _ordinary) = (await StartAsync(TestedPrograms.Folder), await StartAsync(TestedPrograms.OrdinaryBundle));

        Task<RunningApiServer> StartAsync(string programs) =>
            RunningApiServer.StartFromAsync(programs, _etcd.Address, o => o with { Admission = new() { Disabled = ["ServiceAccount"] } });
    }

    public async ValueTask DisposeAsync()
    {
        await using (_etcd)
        await using (_ordinary)
            await _native.DisposeAsync();
    }

    [Fact]
    public async Task OpenAPI_and_discovery_are_the_same()
    {
        const string Aggregated = $"{Json};g=apidiscovery.k8s.io;v=v2;as=APIGroupDiscoveryList";
        var versions = BuiltInResources.All.Select(t => t.Group.Length == 0 ? "/api/v1" : $"/apis/{t.Group}/{t.Version}").Distinct();
        string[] paths = ["/apis", "/openapi/v2", "/openapi/v3", .. versions, .. versions.Select(path => $"/openapi/v3{path}")];
        (string Path, string Accept)[] documents =
        [
            ("/api", Aggregated), ("/apis", Aggregated), ("/openapi/v2", "application/com.github.proto-openapi.spec.v2@v1.0+protobuf"),
            .. paths.Select(path => (path, Json)),
        ];

        await Assert.AllAsync(documents, async document => Assert.Equal(
            await SendAsync(_ordinary, HttpMethod.Get, document.Path, document.Accept),
            await SendAsync(_native, HttpMethod.Get, document.Path, document.Accept)));
    }

    [Fact]
    public async Task Each_kind_round_trips_in_JSON_and_protobuf()
    {
        List<Sample> samples =
            [.. Sample.Read($"{Recording.Folder}/samples.yaml"), .. Sample.Read($"{Recording.Folder}/../../Forms/testdata/samples.yaml")];

        // A Binding cannot be read, and a ComponentStatus cannot be written.
        var types = BuiltInResources.All.Where(type => type.Kind is not ("Binding" or "ComponentStatus"));
        await Assert.AllAsync(types.Select(type => type.Path("default")), async collection =>
        {
            var sample = samples.Single(s => s.Type.Path("default") == collection);
            await _native.SendAsync(HttpMethod.Post, "/api/v1/namespaces",
                new JsonObject { ["metadata"] = new JsonObject { ["name"] = sample.Namespace } });
            await (sample.Type.Can("get") ? CheckStoredAsync(sample) : CheckReviewAsync(sample));
        });
    }

    private async Task CheckStoredAsync(Sample sample)
    {
        await SendAsync(_native, HttpMethod.Post, sample.Collection, Json, sample.Object.ToJsonString());
        string json;
        Exception? failure;
        do
        {
            // The servers write the status of some kinds. A comparison counts only if the object has not changed meanwhile.
            json = await SendAsync(_native, HttpMethod.Get, sample.Path, Json);
            failure = await Record.ExceptionAsync(() => RoundTripAsync(sample.Path, json));
        }
        while (json != await SendAsync(_native, HttpMethod.Get, sample.Path, Json));

        await SendAsync(_native, HttpMethod.Delete, sample.Path, Json);
        Assert.Null(failure);
    }

    private async Task RoundTripAsync(string path, string json)
    {
        var protobuf = await SendAsync(_native, HttpMethod.Get, path, Protobuf);
        Assert.StartsWith("k8s\0", protobuf, StringComparison.Ordinal);
        Assert.Equal(await SendAsync(_ordinary, HttpMethod.Get, path, Protobuf), protobuf);
        foreach (var body in (string[])[json, protobuf])
            AssertSame(json, await SendAsync(_native, HttpMethod.Put, $"{path}?dryRun=All", Json, body));
    }

    private async Task CheckReviewAsync(Sample sample)
    {
        var json = await SendAsync(_native, HttpMethod.Post, sample.Collection, Json, sample.Object.ToJsonString());
        var protobuf = await SendAsync(_native, HttpMethod.Post, sample.Collection, Protobuf, sample.Object.ToJsonString());
        Assert.StartsWith("k8s\0", protobuf, StringComparison.Ordinal);
        AssertSame(json, await SendAsync(_native, HttpMethod.Post, sample.Collection, Json, protobuf));
    }

    /// <summary>Ignores the members that have the time of the request.</summary>
    private static void AssertSame(string expected, string actual)
    {
        JsonNode[] both = [JsonNode.Parse(expected)!, JsonNode.Parse(actual)!];
        foreach (var metadata in both.Select(each => each["metadata"]).OfType<JsonObject>())
        {
            metadata.Remove("managedFields");
            if (!metadata.ContainsKey("uid")) metadata.Remove("creationTimestamp");
        }

        Assert.True(JsonNode.DeepEquals(both[0], both[1]), $"{both[0].ToJsonString()}\nbecame\n{both[1].ToJsonString()}");
    }

    /// <summary>Bodies have one character for each byte, so that a failure shows where they differ.</summary>
    private static async Task<string> SendAsync(RunningApiServer server, HttpMethod method, string path, string accept, string? body = null)
    {
        using var request = new HttpRequestMessage(method, path);
        request.Headers.TryAddWithoutValidation("Accept", accept);
        if (body is not null)
        {
            request.Content = new ByteArrayContent(Encoding.Latin1.GetBytes(body));
            request.Content.Headers.ContentType = new(body.StartsWith('{') ? Json : Protobuf);
        }

        using var response = await server.Http.SendAsync(request);
        var text = Encoding.Latin1.GetString(await response.Content.ReadAsByteArrayAsync());
        Assert.True(response.IsSuccessStatusCode, $"{method} {path}: {text}");
        return text;
    }
}
