using System.Net;
using System.Text.Json.Nodes;

namespace MiniKube.Testing.Tests.Library;

public sealed class ApplyTests(BareCluster shared) : IClassFixture<BareCluster>, IDisposable
{
    private TestCluster Cluster => shared.Cluster;
    private readonly string _folder = Directory.CreateTempSubdirectory("manifests-").FullName;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    public async Task A_folder_is_applied_in_an_order_that_works_without_subfolders_and_kustomize()
    {
        Write("a.yaml", "apiVersion: order.example.com/v1\nkind: Thing\nmetadata: {name: first, namespace: later}\n");
        Write("b.YML", Definition("order.example.com", "things", "Thing"));
        Write("c.json",
            """{"apiVersion": "v1", "kind": "List", "items": [{"apiVersion": "v1", "kind": "Namespace", "metadata": {"name": "later"}}]}""");
        Write("kustomization.yaml", "resources: [a.yaml]\n");
        Write("README.md", "not a manifest");
        Write("patches/patch.yaml", "- op: remove\n");

        var applied = await Cluster.ApplyAsync(_folder);

        Assert.Equal("Namespace CustomResourceDefinition Thing", string.Join(' ', applied.Select(item => item["kind"])));
        Assert.NotNull(await Cluster.FindAsync("thing.order.example.com/first", "later"));
    }

    [Fact]
    public async Task Applying_again_updates_and_keeps_any_text()
    {
        const string Text = "\"quoted\" <b> ü \U0001F600 \\ \u2028";
        await Cluster.ApplyAsync("apiVersion: v1\nkind: ConfigMap\nmetadata: {name: again}\ndata: {old: x}");
        var read = await Cluster.GetAsync("cm/again");
        read["data"] = new JsonObject { ["new"] = Text };

        await Cluster.ApplyAsync(read.ToJsonString());

        var (key, value) = Assert.Single((await Cluster.GetAsync("configmaps/again"))["data"]!.AsObject());
        Assert.Equal(("new", Text), (key, (string?)value));
    }

    [Fact]
    public async Task Objects_are_listed_patched_and_deleted_by_the_names_of_kubectl()
    {
        const string Generated = "{apiVersion: v1, kind: ConfigMap, metadata: {generateName: job-, labels: {test: names}}}";
        var name = $"cm/{(await Cluster.ApplyAsync(Generated, "kube-public"))[0]["metadata"]!["name"]}";
        Assert.Empty(await Cluster.ListAsync("cm", labelSelector: "test=names"));
        Assert.Equal("ConfigMap", (string?)Assert.Single(await Cluster.ListAsync("cm", TestCluster.AllNamespaces, "test=names"))["kind"]);

        await Cluster.PatchAsync(name, """{"data": {"a": "1", "b": "2"}}""", "kube-public");
        var patched = await Cluster.PatchAsync(name, """[{"op": "remove", "path": "/data/a"}]""", "kube-public");
        Assert.Equal("""{"b":"2"}""", patched["data"]!.ToJsonString());

        await Cluster.DeleteAsync(name, "kube-public");
        Assert.Null(await Cluster.FindAsync(name, "kube-public"));
        var missing = await Assert.ThrowsAsync<TestClusterException>(() => Cluster.GetAsync(name, "kube-public"));
        Assert.Equal((HttpStatusCode.NotFound, "NotFound"), (missing.StatusCode, missing.Reason));
    }

    [Theory]
    [InlineData("kind: [", "bad.yaml, document 2: error converting YAML to JSON")]
    [InlineData("kind: Pod", "bad.yaml, document 2: apiVersion not set")]
    [InlineData("{apiVersion: kustomize.config.k8s.io/v1beta1, kind: Kustomization}", "apply the output of `kubectl kustomize`")]
    public async Task A_malformed_document_is_named_and_nothing_is_applied(string document, string error)
    {
        Write("bad.yaml", $"apiVersion: v1\nkind: ConfigMap\nmetadata: {{name: never}}\n---\n{document}\n");
        await AssertRefusedAsync(() => Cluster.ApplyAsync(_folder), error);
        Assert.Null(await Cluster.FindAsync("cm/never"));
    }

    [Theory]
    [InlineData("{apiVersion: v1, kind: ConfigMap, metadata: {name: a}, dta: {}}", "dta")]
    [InlineData("{apiVersion: v1, kind: ConfigMap, metadata: {name: A}}", "the given text, document 1 (ConfigMap A): ")]
    [InlineData("{apiVersion: a.b/v1, kind: Nope, metadata: {name: a}}", "no matches for kind \"Nope\" in version \"a.b/v1\"")]
    [InlineData("# nothing\n", "no objects")]
    public Task A_refused_object_is_named(string text, string error) => AssertRefusedAsync(() => Cluster.ApplyAsync(text), error);

    [Fact]
    public async Task A_definition_whose_names_are_taken_fails_at_once()
    {
        await Cluster.ApplyAsync(Definition("taken.example.com", "ones", "Same"));
        await AssertRefusedAsync(() => Cluster.ApplyAsync(Definition("taken.example.com", "twos", "Same")), "names are not accepted");
    }

    [Fact]
    public async Task Wrong_paths_and_names_are_explained()
    {
        Write("kustomization.yaml", "resources: [bases/a.yaml]\n");
        Write("bases/a.yaml", "");
        var empty = await Assert.ThrowsAsync<FileNotFoundException>(() => Cluster.ApplyAsync(_folder));
        Assert.EndsWith("name one of them: bases.", empty.Message, StringComparison.Ordinal);
        await Assert.ThrowsAsync<FileNotFoundException>(() => Cluster.ApplyAsync("config/nowhere"));
        await Assert.ThrowsAsync<ArgumentException>(() => Cluster.GetAsync("web"));
        await Assert.ThrowsAsync<ArgumentException>(() => Cluster.DeleteAsync("cm/.."));
        await Assert.ThrowsAsync<ArgumentException>(() => Cluster.ListAsync("pods", "app=web"));
        await Assert.ThrowsAsync<ArgumentException>(() => Cluster.KillNodeAsync("node/node-1"));
        await AssertRefusedAsync(() => Cluster.FindAsync("deploymnt/web"), "the server doesn't have a resource type \"deploymnt\"");
    }

    private static async Task AssertRefusedAsync(Func<Task> action, string error) =>
        Assert.Contains(error, (await Assert.ThrowsAsync<TestClusterException>(action)).Message, StringComparison.Ordinal);

    private static string Definition(string group, string plural, string kind) => $$"""
        apiVersion: apiextensions.k8s.io/v1
        kind: CustomResourceDefinition
        metadata: { name: {{plural}}.{{group}} }
        spec:
          group: {{group}}
          scope: Namespaced
          names: { kind: {{kind}}, plural: {{plural}} }
          versions: [{ name: v1, served: true, storage: true, schema: { openAPIV3Schema: { type: object } } }]
        """;

    private void Write(string name, string text)
    {
        var path = Path.Combine(_folder, name);
        Directory.CreateDirectory(Path.GetDirectoryName(path)!);
        File.WriteAllText(path, text);
    }
}
