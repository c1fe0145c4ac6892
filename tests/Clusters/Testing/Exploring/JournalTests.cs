using System.Net;
using System.Text.Json.Nodes;
using k8s;
using k8s.Autorest;
using k8s.Models;
using MiniKube.Testing.Connecting;

namespace MiniKube.Testing.Tests.Exploring;

public sealed class JournalTests(BareCluster shared) : IClassFixture<BareCluster>
{
    private readonly TestCluster _cluster = shared.Cluster;

    [Fact]
    public async Task A_write_is_recorded_with_its_generated_name_and_whether_it_changed_anything()
    {
        using var client = (await _cluster.CreateUserAsync("writer", ["system:masters"])).Client();
        var unnamed = new V1ConfigMap { Metadata = new() { GenerateName = "a-" } };
        var name = (await client.CoreV1.CreateNamespacedConfigMapAsync(unnamed, "default")).Name();
        var patch = new V1Patch("""{"data":{"k":"v"}}""", V1Patch.PatchType.MergePatch);
        await client.CoreV1.PatchNamespacedConfigMapAsync(patch, name, "default", dryRun: "All");
        await client.CoreV1.PatchNamespacedConfigMapAsync(patch, name, "default");
        await client.CoreV1.PatchNamespacedConfigMapAsync(patch, name, "default");
        await client.CoreV1.DeleteNamespacedConfigMapAsync(name, "default");
        await Assert.ThrowsAsync<HttpOperationException>(() => client.CoreV1.DeleteNamespacedConfigMapAsync(name, "default"));

        var writes = (await GetAsync($"writes?user=writer&resource=configmaps&namespace=default&name={name}")).Elements("items").ToList();

        Assert.Equal(["create 201 true", "patch 200 false", "patch 200 true", "patch 200 false", "delete 200 true", "delete 404 false"],
            writes.Select(write => $"{write["verb"]} {write["code"]} {write["changed"]}"));
        Assert.Equal("true", writes[0].Text("generatedName"));
        Assert.Equal("404", Assert.Single((await GetAsync("writes?user=writer&limit=1")).Elements("items")).Text("code"));
    }

    [Fact]
    public async Task Forbidden_requests_and_reads_are_recorded()
    {
        using var client = (await _cluster.CreateUserAsync("stranger")).Client();
        await Assert.ThrowsAsync<HttpOperationException>(() =>
            client.AppsV1.ListNamespacedDeploymentAsync("default", resourceVersion: "0"));

        var refused = Assert.Single((await GetAsync("writes?user=stranger&refused=true")).Elements("items"));
        var reads = Assert.Single((await GetAsync("reads?user=stranger")).Elements("items"));

        Assert.Contains("cannot list resource \"deployments\"", refused.Text("message"), StringComparison.Ordinal);
        Assert.Equal("deployments.apps 1 0 true", $"{reads["resource"]} {reads["lists"]} {reads["watches"]} {reads["acceptsStale"]}");
    }

    [Fact]
    public async Task The_refusal_of_a_secret_has_no_message()
    {
        await Assert.ThrowsAsync<TestClusterException>(() =>
            _cluster.ApplyAsync("{apiVersion: v1, kind: Secret, metadata: {name: bad}, stringData: {'hunter 2': x}}"));

        var refused = Assert.Single((await GetAsync("writes?resource=secrets&name=bad")).Elements("items"));

        Assert.Equal("Invalid", refused.Text("reason"));
        Assert.DoesNotContain("hunter", refused.ToJsonString(), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("writes?kind=Pod", "unknown parameter \"kind\"")]
    [InlineData("writes?limit=-1", "limit must be a number")]
    [InlineData("writes?changed=yes", "changed must be true or false")]
    public async Task A_bad_filter_is_refused(string route, string message)
    {
        var error = await Assert.ThrowsAsync<TestClusterException>(() => GetAsync(route));

        Assert.Equal(HttpStatusCode.BadRequest, error.StatusCode);
        Assert.StartsWith(message, error.Message, StringComparison.Ordinal);
    }

    private Task<JsonNode> GetAsync(string route) => _cluster.Api.SendAsync(HttpMethod.Get, $"/testing/{route}", null, default);
}
