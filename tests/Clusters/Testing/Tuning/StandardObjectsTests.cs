using System.Text.Json.Nodes;

namespace MiniKube.Testing.Tests.Tuning;

public sealed class StandardObjectsTests
{
    private static readonly string[] Resources =
        ["clusterroles", "clusterrolebindings", "roles", "rolebindings", "flowschemas", "prioritylevelconfigurations", "priorityclasses"];

    [Fact]
    public async Task A_cluster_from_the_copy_has_what_an_API_server_creates_and_nothing_of_another_cluster()
    {
        await using var earlier = await Clusters.StartBareAsync();
        await earlier.DeleteAsync("clusterrole/view");
        await earlier.ApplyAsync("{apiVersion: scheduling.k8s.io/v1, kind: PriorityClass, metadata: {name: mine}, value: 1}");

        await using var copied = await Clusters.StartBareAsync();
        await using var created = await TestCluster.StartAsync(Clusters.Bare with { ApiServerFlags = ["--allow-privileged=true"] });

        foreach (var resource in Resources) Assert.Equal(await ContentAsync(created, resource), await ContentAsync(copied, resource));
        Assert.NotEqual(await IdentityAsync(earlier), await IdentityAsync(copied));
        Assert.NotEqual(await AuthorityAsync(earlier), await AuthorityAsync(copied));
    }

    private static async Task<string[]> ContentAsync(TestCluster cluster, string resource) =>
        [.. (await cluster.ListAsync(resource, TestCluster.AllNamespaces)).Select(Content)];

    private static string Content(JsonNode item) =>
        $"{item["metadata"]!["name"]} {string.Join(' ', item.AsObject().Where(m => m.Key is not ("metadata" or "status")))}";

    private static async Task<string?> IdentityAsync(TestCluster cluster) =>
        (string?)(await cluster.GetAsync("namespace/kube-system"))["metadata"]!["uid"];

    private static async Task<string?> AuthorityAsync(TestCluster cluster) =>
        (string?)(await cluster.GetAsync("configmap/extension-apiserver-authentication", "kube-system"))["data"]!["client-ca-file"];
}
