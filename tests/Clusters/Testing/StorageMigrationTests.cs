using System.Text.Json.Nodes;

namespace MiniKube.Testing.Tests;

public sealed class StorageMigrationTests
{
    private const string Definition = "crd/widgets.example.com";

    [Fact]
    public async Task A_migration_rewrites_old_objects_and_trims_the_stored_versions()
    {
        await using var cluster = await TestCluster.StartAsync(new() { Nodes = 0 });
        await cluster.ApplyAsync(Widgets(storage: "v1"));
        var old = await cluster.ApplyAsync(Widget("old"));
        await cluster.ApplyAsync(Widgets(storage: "v2"));
        await cluster.WaitForAsync(Definition, definition => definition["status"]!["storedVersions"]!.AsArray().Count == 2);

        await cluster.ApplyAsync(Migration("example.com", "widgets"));

        await cluster.WaitForAsync("storageversionmigration/m", "Succeeded");
        Assert.Equal("""["v2"]""", (await cluster.GetAsync(Definition))["status"]!["storedVersions"]!.ToJsonString());
        var migrated = await cluster.GetAsync("widget/old");
        Assert.NotEqual(Metadata(old[0], "resourceVersion"), Metadata(migrated, "resourceVersion"));
        Assert.Equal(Metadata(old[0], "generation"), Metadata(migrated, "generation"));
    }

    [Fact]
    public async Task A_resource_that_cannot_be_written_fails_its_migration()
    {
        await using var cluster = await TestCluster.StartAsync(new() { Nodes = 0 });

        await cluster.ApplyAsync(Migration("authentication.k8s.io", "tokenreviews"));

        var failed = await cluster.WaitForAsync("storageversionmigration/m", "Failed");
        Assert.Contains("cannot be written", failed["status"]!.ToJsonString(), StringComparison.Ordinal);
    }

    private static string Metadata(JsonNode stored, string member) => $"{stored["metadata"]![member]}";

    private static string Widget(string name) => $$"""
        apiVersion: example.com/v1
        kind: Widget
        metadata: { name: {{name}} }
        """;

    private static string Migration(string group, string resource) => $$"""
        apiVersion: storagemigration.k8s.io/v1
        kind: StorageVersionMigration
        metadata: { name: m }
        spec: { resource: { group: {{group}}, resource: {{resource}} } }
        """;

    private static string Widgets(string storage) => $$"""
        apiVersion: apiextensions.k8s.io/v1
        kind: CustomResourceDefinition
        metadata: { name: widgets.example.com }
        spec:
          group: example.com
          scope: Namespaced
          names: { kind: Widget, plural: widgets }
          versions:
          - { name: v1, served: true, storage: {{storage == "v1"}}, schema: { openAPIV3Schema: { type: object } } }
          - { name: v2, served: true, storage: {{storage == "v2"}}, schema: { openAPIV3Schema: { type: object } } }
        """;
}
