using System.Text.Json.Nodes;
using MiniKube.ControlPlane.ApiServer.Composition;
using MiniKube.Integration.Tests.Parts;

namespace MiniKube.Integration.Tests.ApiServer;

[Trait("Part", "long")]
public sealed class StandardObjectTests
{
    private static readonly string[] Collections =
    [
        "/api/v1/namespaces/default/services",
        "/api/v1/namespaces/default/endpoints",
        "/apis/discovery.k8s.io/v1/namespaces/default/endpointslices",
        "/api/v1/namespaces/kube-system/configmaps",
        "/apis/flowcontrol.apiserver.k8s.io/v1/flowschemas",
        "/apis/flowcontrol.apiserver.k8s.io/v1/prioritylevelconfigurations",
    ];

    [Fact]
    public async Task Deleted_objects_return_and_another_server_finds_nothing_to_correct()
    {
        await using EtcdProcess etcd = await EtcdProcess.StartAsync();
        await using RunningApiServer server = await RunningApiServer.StartAsync(etcd.Address, WithEndpoint);
        using var patience = new CancellationTokenSource(TimeSpan.FromMinutes(3));
        var deletions = new List<(string Collection, string Version)>();
        foreach (string collection in Collections[..4])
        {
            deletions.Add((collection, (await server.GetAsync(collection)).Version));
            Assert.Equal(200, (await server.SendAsync(HttpMethod.Delete, collection)).Code);
        }

        foreach (var (collection, version) in deletions)
            await server.WatchAsync($"{collection}?watch=1&resourceVersion={version}").FirstAsync(e => e.Type == "ADDED").AsTask()
                .WaitAsync(patience.Token);

        // An update would leave the annotation. The ConfigMap is left out, because each server of a test has its own authority.
        await using RunningApiServer other = await RunningApiServer.StartAsync(etcd.Address, WithEndpoint);
        foreach (string collection in Collections.Where(c => !c.EndsWith("configmaps", StringComparison.Ordinal)))
            Assert.DoesNotContain("content-checksum", await other.ReadTextAsync(collection), StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_system_priority_classes_cannot_be_deleted()
    {
        const string Classes = "/apis/scheduling.k8s.io/v1/priorityclasses";
        await using EtcdProcess etcd = await EtcdProcess.StartAsync();
        await using RunningApiServer server = await RunningApiServer.StartAsync(etcd.Address);
        await server.SendAsync(HttpMethod.Post, Classes,
            JsonNode.Parse("""{"apiVersion":"scheduling.k8s.io/v1","kind":"PriorityClass","metadata":{"name":"high"},"value":1}"""));
        Assert.Equal(200, (await server.SendAsync(HttpMethod.Delete, $"{Classes}/high")).Code);

        Answer refused = await server.SendAsync(HttpMethod.Delete, $"{Classes}/system-node-critical");
        await server.SendAsync(HttpMethod.Delete, Classes);

        Assert.Equal(403, refused.Code);
        Assert.EndsWith("is a system priority class and cannot be deleted", (string)refused.Body["message"]!, StringComparison.Ordinal);
        Assert.Equal(["system-cluster-critical", "system-node-critical"], (await server.GetAsync(Classes)).Names);
    }

    private static ApiServerOptions WithEndpoint(ApiServerOptions options) => options with { ControlPlaneEndpoint = "10.9.8.1:6443" };
}
