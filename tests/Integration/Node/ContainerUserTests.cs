namespace MiniKube.Integration.Tests.Node;

public sealed class ContainerUserTests
{
    [Fact]
    public async Task The_status_has_the_user_that_the_process_runs_as()
    {
        await using var node = await RunningNode.StartAsync("""
              restartPolicy: Never
              securityContext: {runAsUser: 1000, runAsGroup: 3000, supplementalGroups: [4000]}
              containers: [{name: main, image: "busybox:1.35", imagePullPolicy: Never, command: [id, -G]}]
            """);
        await node.SeeAsync(status => status.Phase == "Succeeded");
        var user = (await node.StatusAsync())!.ContainerStatuses![0].User!.Linux!;

        Assert.Equal((1000, 3000), (user.Uid, user.Gid));
        Assert.Contains(4000, user.SupplementalGroups!);
        Assert.Equal("3000 4000\n", await node.LogAsync("main"));
    }
}
