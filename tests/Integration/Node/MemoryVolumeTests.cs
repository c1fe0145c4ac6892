namespace MiniKube.Integration.Tests.Node;

public sealed class MemoryVolumeTests
{
    [Fact]
    public async Task A_volume_in_memory_is_not_swapped_out_if_the_kernel_has_that_option()
    {
        await using var node = await RunningNode.StartAsync("""
              restartPolicy: Never
              volumes: [{name: v, emptyDir: {medium: Memory}}]
              containers:
              - {name: main, image: "busybox:1.35", imagePullPolicy: Never, command: [grep, " /v tmpfs", /proc/mounts],
                 volumeMounts: [{name: v, mountPath: /v}]}
            """);
        await node.SeeAsync(status => status.Phase == "Succeeded");

        var probe = await Tool.RunAsync("unshare", ["--mount", "mount", "-t", "tmpfs", "-o", "noswap", "tmpfs", node.NodeFolder]);
        Assert.Equal(probe.ExitCode == 0, (await node.LogAsync("main")).Contains("noswap", StringComparison.Ordinal));
    }
}
