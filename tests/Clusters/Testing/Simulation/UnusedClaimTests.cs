namespace MiniKube.Testing.Tests.Simulation;

public sealed class UnusedClaimTests
{
    [Fact]
    public async Task A_bound_claim_says_whether_a_pod_uses_it()
    {
        await using var cluster = await TestCluster.StartAsync();

        await cluster.ApplyAsync("""
            apiVersion: v1
            kind: PersistentVolumeClaim
            metadata: { name: data }
            spec: { accessModes: [ReadWriteOnce], resources: { requests: { storage: 1Gi } } }
            ---
            apiVersion: v1
            kind: Pod
            metadata: { name: user }
            spec:
              volumes: [{ name: data, persistentVolumeClaim: { claimName: data } }]
              containers: [{ name: main, image: none }]
            """);
        await cluster.WaitForAsync("pvc/data", "Unused=False");

        await cluster.DeleteAsync("pod/user");
        var claim = await cluster.WaitForAsync("pvc/data", "Unused");

        Assert.Equal("NoPodsUsingPVC", $"{claim["status"]!["conditions"]![0]!["reason"]}");
    }
}
