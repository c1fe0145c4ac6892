namespace MiniKube.Mk.Tests;

[Collection(ApiCommandTests.Collection)]
public sealed class PodChoiceTests : ApiCommandTests
{
    [Fact]
    public async Task After_a_rollout_a_workload_means_its_new_pod()
    {
        const string Ready = """
            "spec": {"containers": [{"name": "c"}]}, "status": {"conditions": [{"type": "Ready", "status": "True"}]}
            """;
        ServeKind("apps", "Deployment", new()
        {
            ["web"] = """{"spec": {"selector": {"matchLabels": {"app": "web"}}}}""",
            ["pods"] = $$"""
                {"items": [{"metadata": {"name": "old", "deletionTimestamp": "2026-01-01T00:00:00Z"}, {{Ready}} },
                  {"metadata": {"name": "new"}, {{Ready}} }]}
                """,
        });

        Assert.Equal("Found 2 pods, using pod/new\n", (await RunAsync("logs", "deployment/web")).Error);
    }
}
