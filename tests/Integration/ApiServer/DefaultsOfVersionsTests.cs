using System.Text.Json.Nodes;
using MiniKube.Integration.Tests.Parts;

namespace MiniKube.Integration.Tests.ApiServer;

/// <summary>A custom object that is stored in v1 lacks a default of v2, although a rule of v2 needs it.</summary>
[Trait("Part", "long")]
public sealed class DefaultsOfVersionsTests
{
    private const string Merge = "application/merge-patch+json";
    private const string Definition = """
        {"metadata":{"name":"apps.example.com"},
         "spec":{"group":"example.com","scope":"Cluster","names":{"plural":"apps","kind":"App"},"versions":[
          {"name":"v1","served":true,"storage":true,"schema":{"openAPIV3Schema":{"type":"object","properties":{
            "spec":{"type":"object","properties":{"a":{"type":"string"}}}}}}},
          {"name":"v2","served":true,"storage":false,"schema":{"openAPIV3Schema":{"type":"object","properties":{
            "spec":{"type":"object","required":["d"],"x-kubernetes-validations":[{"rule":"self.d == oldSelf.d"}],
             "properties":{"a":{"type":"string"},"d":{"type":"string","maxLength":9,"default":"D"}}}}}}}]}}
        """;

    [Fact]
    public async Task It_can_lose_its_finalizer_through_either_version()
    {
        await using var etcd = await EtcdProcess.StartAsync();
        await using var server = await RunningApiServer.StartAsync(etcd.Address);
        await server.SendAsync(HttpMethod.Post, "/apis/apiextensions.k8s.io/v1/customresourcedefinitions", JsonNode.Parse(Definition));
        var app = JsonNode.Parse("""
            {"apiVersion":"example.com/v1","kind":"App","metadata":{"name":"a","finalizers":["example.com/f"]},"spec":{"a":"1"}}
            """);
        using var patience = new CancellationTokenSource(TimeSpan.FromMinutes(5));
        while ((await server.SendAsync(HttpMethod.Post, "/apis/example.com/v1/apps", app)).Code != 201)
            await Task.Delay(50, patience.Token);

        Answer changed = await PatchAsync("""{"metadata":{"finalizers":null},"spec":{"a":"2"}}""");
        Answer released = await PatchAsync("""{"metadata":{"finalizers":null}}""");

        Assert.Equal((422, 200), (changed.Code, released.Code));

        Task<Answer> PatchAsync(string patch) =>
            server.SendAsync(HttpMethod.Patch, "/apis/example.com/v2/apps/a", JsonNode.Parse(patch), Merge);
    }
}
