using MiniKube.Integration.Tests.Parts;

namespace MiniKube.Integration.Tests.Node;

public sealed class DefaultNodeTests
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Only_the_setting_turns_on_the_limits_for_tenants(bool hasTenants)
    {
        await using var node = await RunningNode.StartAsync("""
              restartPolicy: Never
              containers: [{name: main, image: "busybox:1.35", command: ["true"], resources: {limits: {ephemeral-storage: 64Mi}}}]
            """, hasTenants: hasTenants);
        await node.SeeAsync(status => status.Phase == "Succeeded");

        var limits = TenantLimits.In(node.Kubelet!);

        string[] some = ["local-volume-size", "pod-disk", "namespace-pids", "image-pulls", "image-record-memory", "node-sessions"];
        if (hasTenants) Assert.Empty(some.Except(limits));
        else Assert.Empty(limits);
    }
}
