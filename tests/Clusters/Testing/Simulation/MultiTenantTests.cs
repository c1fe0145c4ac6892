namespace MiniKube.Testing.Tests.Simulation;

public sealed class MultiTenantTests
{
    [Fact]
    public async Task Only_a_cluster_with_the_setting_has_the_limits_for_tenants()
    {
        var ports = string.Join(',', Enumerable.Range(1, 1001).Select(port => $"{{name: p{port}, port: {port}}}"));
        var service = $"apiVersion: v1\nkind: Service\nmetadata: {{name: media}}\nspec: {{ports: [{ports}]}}";
        await using var usual = await TestCluster.StartAsync(Clusters.Whole);
        await using var shared = await TestCluster.StartAsync(Clusters.Whole with { MultiTenant = true });

        await usual.ApplyAsync(service);
        var refusal = await Assert.ThrowsAsync<TestClusterException>(() => shared.ApplyAsync(service));

        Assert.Contains("limit ports-per-service", refusal.Message, StringComparison.Ordinal);
        await shared.ApplyAsync(Workloads.Deployment("web"));
        await shared.WaitForAsync("deployment/web", "Available");
        await shared.AddNodeAsync("spare");
        await shared.WaitForAsync("node/spare", "Ready");
    }
}
