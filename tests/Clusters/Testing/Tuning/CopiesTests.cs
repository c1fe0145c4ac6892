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
