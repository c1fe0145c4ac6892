using System.Text.Json.Nodes;
using MiniKube.ControlPlane.ApiServer.Composition;
using MiniKube.Integration.Tests.Parts;
using MiniKube.Store.Tests;

namespace MiniKube.Integration.Tests.ApiServer;

/// <summary>Without <c>--multi-tenant</c>, the server accepts what kube-apiserver does, and still guards access.</summary>
public sealed class DefaultServerTests
{
    private const string Core = "/api/v1/namespaces/default";
    private const string Policies = "/apis/networking.k8s.io/v1/namespaces/default/networkpolicies";

    private static readonly (string Path, string Spec, string Limit)[] OrdinaryObjects =
    [
        (Policies, $$"""{"egress":[{"to":[{{Many(1500, Block)}}]}]}""", "network-policy-items"),
        (Policies, $$$"""{"egress":[{"to":[{"ipBlock":{"cidr":"0.0.0.0/0","except":[{{{Many(150, Range)}}}]}}]}]}""",
            "network-policy-exceptions"),
        ($"{Core}/services", $$"""{"ports":[{{Many(1001, i => $$"""{"name":"p{{i}}","port":{{i + 1}}}""")}}]}""", "ports-per-service"),
        ($"{Core}/pods", $$"""{"containers":[{{Many(251, i => $$"""{"name":"c{{i}}","image":"i"}""")}}]}""", "containers-per-pod"),
    ];

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Only_the_setting_turns_on_the_limits_for_tenants(bool hasTenants)
    {
        await using LocalStore store = await LocalStore.StartAsync();
        await using var server = await RunningApiServer.StartInProcessAsync(store.Address,
            options => options with { MultiTenant = hasTenants || new ApiServerOptions().MultiTenant });
        await server.SendAsync(HttpMethod.Post, $"{Core}/serviceaccounts", JsonNode.Parse("""{"metadata":{"name":"default"}}"""));

        foreach (var (path, spec, limit) in OrdinaryObjects)
        {
            var body = JsonNode.Parse($$"""{"metadata":{"name":"x"},"spec":{{spec}}}""");
            var answer = await server.SendAsync(HttpMethod.Post, path + "?dryRun=All", body);
            Assert.Equal(hasTenants ? 422 : 201, answer.Code);
            if (hasTenants) Assert.Contains($"limit {limit}:", (string?)answer.Body["message"], StringComparison.Ordinal);
        }

        if (hasTenants) Assert.Contains("request-memory-per-user", TenantLimits.In(server.Parts));
        else Assert.Empty(TenantLimits.In(server.Parts));
        await RequireGuardedNodesAsync(server);
    }

    private static async Task RequireGuardedNodesAsync(RunningApiServer server)
    {
        await server.SendAsync(HttpMethod.Post, "/api/v1/nodes", JsonNode.Parse("""{"metadata":{"name":"n1"}}"""));
        server.Impersonate("system:node:n1");
        server.Http.DefaultRequestHeaders.Add("Impersonate-Group", "system:nodes");

        var answer = await server.SendAsync(HttpMethod.Patch, "/api/v1/nodes/n1",
            JsonNode.Parse("""{"spec":{"podCIDR":"10.1.0.0/24"}}"""), "application/merge-patch+json");

        Assert.Contains("is not allowed to set podCIDRs", (string?)answer.Body["message"], StringComparison.Ordinal);
    }

    private static string Many(int count, Func<int, string> item) => string.Join(',', Enumerable.Range(0, count).Select(item));

    private static string Block(int i) => "{\"ipBlock\":{\"cidr\":" + Range(i) + "}}";

    private static string Range(int i) => $"\"100.{64 + (i / 256)}.{i % 256}.0/24\"";
}
