using MiniKube.Testing.Comparing;
using MiniKube.Testing.Connecting;

namespace MiniKube.Testing.Tests.Exploring;

public sealed class PhaseTests
{
    private const string Widget = """
        apiVersion: apiextensions.k8s.io/v1
        kind: CustomResourceDefinition
        metadata: {name: widgets.example.com}
        spec:
          group: example.com
          scope: Namespaced
          names: {kind: Widget, plural: widgets}
          versions:
          - {name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}}
        ---
        {apiVersion: example.com/v1, kind: Widget, metadata: {name: a}}
        """;

    [Fact]
    public async Task A_missing_condition_equals_only_one_that_was_true_and_is_false_again()
    {
        await using var cluster = await TestCluster.StartAsync(Clusters.Bare);
        await cluster.ApplyAsync(Widget);
        var (skipped, neverTrue) = (await WithProgressAsync(null), await WithProgressAsync("False"));
        var (stuck, ended) = (await WithProgressAsync("True"), await WithProgressAsync("False"));

        Assert.Empty(skipped.ChangesSince(ended, null));
        Assert.Empty(ended.ChangesSince(skipped, null));
        Assert.NotEmpty(skipped.ChangesSince(neverTrue, null));
        Assert.NotEmpty(stuck.ChangesSince(ended, null));

        async Task<State> WithProgressAsync(string? status)
        {
            var progress = status is null ? "" : $$""", {"type": "Progressing", "status": "{{status}}"}""";
            await cluster.PatchAsync("widget/a", $$"""{"status": {"conditions": [{"type": "Ready", "status": "True"}{{progress}}]} }""");
            var objects = await new Observer(cluster.Api, []).ObjectsAsync([], "operator", 0, default);
            return new([.. objects.Where(item => item.Resource == "widgets.example.com")]);
        }
    }
}
