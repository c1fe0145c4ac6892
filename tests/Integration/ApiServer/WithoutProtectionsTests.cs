using System.Text.Json.Nodes;
using MiniKube.ControlPlane.ApiServer.Authorization;
using MiniKube.Integration.Tests.Parts;

namespace MiniKube.Integration.Tests.ApiServer;

/// <summary>With <c>--protections=false</c>, the server accepts what only MiniKube refuses, and still refuses what Kubernetes does.
/// </summary>
[Trait("Part", "long")]
public sealed class WithoutProtectionsTests
{
    private const string Default = "/api/v1/namespaces/default";
    private const string Merge = "application/merge-patch+json";

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Only_the_rules_of_MiniKube_depend_on_the_flag(bool protections)
    {
        await using var etcd = await EtcdProcess.StartAsync();
        await using var server = await RunningApiServer.StartAsync(etcd.Address, o => o with
        {
            Protections = protections,
            Authorization = new AuthorizationOptions { Modes = [AuthorizationOptions.AlwaysAllow] },
        });

        await CheckKindsAsync(server, protections);
        await CheckWritesAsync(server, protections);
        await CheckNodesAsync(server, protections);
        Assert.Empty(server.Errors);
    }

    private static async Task CheckKindsAsync(RunningApiServer server, bool protections)
    {
        await server.SendAsync(HttpMethod.Post, $"{Default}/serviceaccounts", JsonNode.Parse("""{"metadata":{"name":"default"}}"""));
        Answer many = await server.SendAsync(HttpMethod.Post, $"{Default}/pods", Pod(251, "c"));

        Assert.Equal(protections ? 422 : 201, many.Code);
        Assert.Equal(protections,
            Message(many).EndsWith("(MiniKube's limit containers-per-pod: 250 containers)", StringComparison.Ordinal));
        Assert.Equal(422, (await server.SendAsync(HttpMethod.Post, $"{Default}/pods", Pod(1, "Not_A_Name"))).Code);
        if (protections)
            Assert.Matches("""minikube_limit_reached_total\{limit="containers-per-pod"\} [1-9]""", await server.ReadTextAsync("/metrics"));
    }

    private static async Task CheckWritesAsync(RunningApiServer server, bool protections)
    {
        const string Small = """{"metadata":{"name":"small","annotations":{"mk.dev/max-object-size":"16Ki"}}}""";
        await server.SendAsync(HttpMethod.Post, "/api/v1/namespaces", JsonNode.Parse(Small));
        var metadata = new JsonObject { ["name"] = "large", ["annotations"] = new JsonObject { ["a"] = new string('a', 20_000) } };

        Answer large = await server.SendAsync(HttpMethod.Post, "/api/v1/namespaces/small/serviceaccounts",
            new JsonObject { ["metadata"] = metadata });

        Assert.Equal(protections ? 413 : 201, large.Code);

        var owners = new JsonArray([.. Enumerable.Range(0, 101)
            .Select(i => new JsonObject { ["apiVersion"] = "v1", ["kind"] = "Node", ["name"] = "n", ["uid"] = $"uid-{i}" })]);
        Answer shared = await server.SendAsync(HttpMethod.Post, $"{Default}/configmaps",
            new JsonObject { ["metadata"] = new JsonObject { ["name"] = "shared", ["ownerReferences"] = owners } });

        Assert.Equal(protections ? 422 : 201, shared.Code);
    }

    private static async Task CheckNodesAsync(RunningApiServer server, bool protections)
    {
        foreach (string name in (string[])["n1", "n2"])
            await server.SendAsync(HttpMethod.Post, "/api/v1/nodes", new JsonObject { ["metadata"] = new JsonObject { ["name"] = name } });
        server.Impersonate("system:node:n1");
        server.Http.DefaultRequestHeaders.Add("Impersonate-Group", "system:nodes");
        JsonNode range = JsonNode.Parse("""{"spec":{"podCIDR":"10.1.0.0/24","podCIDRs":["10.1.0.0/24"]}}""")!;

        Assert.Equal(protections ? 403 : 200, (await server.SendAsync(HttpMethod.Patch, "/api/v1/nodes/n1", range, Merge)).Code);
        Assert.Equal(403, (await server.SendAsync(HttpMethod.Patch, "/api/v1/nodes/n2", range, Merge)).Code);
    }

    private static string Message(Answer answer) => (string?)answer.Body["message"] ?? "";

    private static JsonObject Pod(int containers, string prefix) => new()
    {
        ["metadata"] = new JsonObject { ["generateName"] = "p" },
        ["spec"] = new JsonObject
        {
            ["containers"] = new JsonArray(
                [.. Enumerable.Range(0, containers).Select(i => new JsonObject { ["name"] = $"{prefix}{i}", ["image"] = "i" })]),
        },
    };
}
