using MiniKube.Machinery.Cluster;
using MiniKube.Testing.Host.Tuning;

namespace MiniKube.Testing.Tests.Tuning;

public sealed class CopiesTests
{
    private const string Widget = "{apiVersion: example.com/v1, kind: Widget, metadata: {name: w}, size: 7}";

    [Fact]
    public async Task A_copy_gets_stored_objects_repeats_their_changes_and_has_schemas_of_its_own()
    {
        await using var template = await Clusters.StartBareAsync();
        await template.ApplyAsync(Definition(limit: 5));
        await template.ApplyAsync(Role("first"));
        await template.ApplyAsync(Role("second"));

        await using var copy = await template.CopyAsync(CancellationToken.None);

        Assert.Equal(await UidAsync(template), await UidAsync(copy));
        Assert.Equal("second", (string?)(await copy.GetAsync("role/r"))["metadata"]!["labels"]!["applied"]);
        await AssertRefusedAsync(template);
        await AssertRefusedAsync(copy);
        await copy.ApplyAsync(Definition(limit: 9));
        await copy.ApplyAsync(Widget);
        await AssertRefusedAsync(template);
    }

    [Fact]
    public void Credentials_are_passed_on_unchanged_and_only_when_their_cluster_has_stopped()
    {
        var (pool, folder) = (new CredentialPool(), Directory.CreateTempSubdirectory("credentials-"));
        try
        {
            var (first, second) = (Provide("1001"), Provide("1002"));
            var kubeconfig = File.ReadAllText(first.AdminKubeconfig);
            File.WriteAllText(first.AdminKubeconfig, "changed by a test");
            pool.Release(first);
            var third = Provide("1003");

            Assert.NotEqual(File.ReadAllText(first.PkiFile("ca.key")), File.ReadAllText(second.PkiFile("ca.key")));
            Assert.Equal(kubeconfig.Replace(":1001", ":1003", StringComparison.Ordinal), File.ReadAllText(third.AdminKubeconfig));
        }
        finally
        {
            folder.Delete(recursive: true);
        }

        ClusterPaths Provide(string port)
        {
            var paths = new ClusterPaths(Path.Combine(folder.FullName, port));
            pool.Provide(paths, $"https://127.0.0.1:{port}");
            return paths;
        }
    }

    private static async Task AssertRefusedAsync(TestCluster cluster) => Assert.Contains("self < 5",
        (await Assert.ThrowsAsync<TestClusterException>(() => cluster.ApplyAsync(Widget))).Message, StringComparison.Ordinal);

    private static async Task<string?> UidAsync(TestCluster cluster) =>
        (string?)(await cluster.GetAsync("crd/widgets.example.com"))["metadata"]!["uid"];

    private static string Role(string label) =>
        $$"""{apiVersion: rbac.authorization.k8s.io/v1, kind: Role, metadata: {labels: {applied: {{label}} }, name: r} }""";

    private static string Definition(int limit) => $$"""
        apiVersion: apiextensions.k8s.io/v1
        kind: CustomResourceDefinition
        metadata: {name: widgets.example.com}
        spec:
          group: example.com
          scope: Namespaced
          names: {kind: Widget, plural: widgets}
          versions:
          - name: v1
            served: true
            storage: true
            schema:
              openAPIV3Schema:
                type: object
                properties:
                  size: {type: integer, x-kubernetes-validations: [{rule: "self < {{limit}}"}]}
        """;
}
