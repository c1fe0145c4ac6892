namespace MiniKube.Testing.Tests.Simulation;

public sealed class DeviceTaintRuleTests
{
    [Fact]
    public async Task A_rule_previews_its_evictions_then_evicts_and_keeps_new_pods_away()
    {
        await using var cluster = await TestCluster.StartAsync(new() { Gpus = "1" });
        await cluster.ApplyAsync("""
            apiVersion: resource.k8s.io/v1
            kind: ResourceClaimTemplate
            metadata: { name: gpu }
            spec: { spec: { devices: { requests: [{ name: gpu, exactly: { deviceClassName: gpu.simulator.mk.dev } }] } } }
            """);
        await cluster.ApplyAsync(Pod("first"));
        await cluster.WaitForAsync("pod/first", "Ready");

        await cluster.ApplyAsync(Rule("None"));
        await UntilReportedAsync("1 published device selected. 1 allocated device selected. 1 pod would be evicted in 1 namespace");

        await cluster.ApplyAsync(Rule("NoExecute"));
        await cluster.WaitForDeletionAsync("pod/first");
        await UntilReportedAsync("1 pod evicted since starting the controller.");

        await cluster.ApplyAsync(Pod("second"));
        await cluster.WaitForAsync("pod/second", "PodScheduled=False");
        await cluster.WaitForRestAsync();
        Assert.Null((await cluster.GetAsync("pod/second"))["spec"]!["nodeName"]);

        await cluster.DeleteAsync("devicetaintrule/broken");
        await cluster.WaitForAsync("pod/second", "Ready");

        Task UntilReportedAsync(string message) => cluster.WaitForAsync("devicetaintrule/broken",
            rule => $"{rule["status"]?["conditions"]?[0]?["message"]}".StartsWith(message, StringComparison.Ordinal));
    }

    private static string Rule(string effect) => $$"""
        apiVersion: resource.k8s.io/v1
        kind: DeviceTaintRule
        metadata: { name: broken }
        spec: { deviceSelector: {}, taint: { key: example.com/broken, effect: {{effect}} } }
        """;

    private static string Pod(string name) => $$"""
        apiVersion: v1
        kind: Pod
        metadata: { name: {{name}} }
        spec:
          resourceClaims: [{ name: gpu, resourceClaimTemplateName: gpu }]
          containers: [{ name: main, image: none, resources: { claims: [{ name: gpu }] } }]
        """;
}
