using Microsoft.Extensions.Logging.Abstractions;
using static MiniKube.Kubelet.Tests.Samples;

namespace MiniKube.Kubelet.Tests.Containers;

public sealed class ContainerLogLinksTests
{
    [Fact]
    public async Task A_link_comes_with_its_container_and_goes_with_its_pod()
    {
        await using var world = new WorkerWorld();
        var (paths, name) = await StartAsync(world);
        Assert.Equal([$"{name} {paths.Logs}/shop_web_u-1/main/0.log"], Links(paths));

        world.Worker.Update(world.Worker.Target with { Removed = true });
        await world.Ended;
        Assert.Empty(Links(paths));
    }

    [Fact]
    public async Task A_repair_links_to_the_standard_path_and_removes_only_links_to_logs_of_pods()
    {
        await using var world = new WorkerWorld();
        var (own, name) = await StartAsync(world);
        var paths = new KubeletPaths(own.Root, own.Logs) { Standard = new(("/var/log/pods", own.Logs)) };
        await File.WriteAllTextAsync($"{paths.Logs}/shop_web_u-1/main/0.log", "");
        File.Delete($"{paths.ContainerLogs}/{name}");
        File.CreateSymbolicLink($"{paths.ContainerLogs}/gone.log", "/var/log/pods/shop_gone_u-2/main/0.log");
        await File.WriteAllTextAsync($"{paths.ContainerLogs}/shipper.pos", "");
        var links = new ContainerLogLinks(world.Runtime, paths, NullLogger.Instance);

        await links.RepairAsync(default);
        Assert.Equal(["shipper.pos ", $"{name} /var/log/pods/shop_web_u-1/main/0.log"], Links(paths));

        links.Add(Pod(), new string('x', 300), "id", $"{paths.Logs}/shop_web_u-1/main/1.log");
        links.RemoveTo($"{paths.Logs}/shop_web_u-1/main/0.log");
        Assert.Equal(["shipper.pos ", "web_shop_".PadRight(251, 'x') + ".log /var/log/pods/shop_web_u-1/main/1.log"], Links(paths));
    }

    private static IEnumerable<string> Links(KubeletPaths paths) =>
        new DirectoryInfo(paths.ContainerLogs).GetFiles().Select(f => $"{f.Name} {f.LinkTarget}").Order(StringComparer.Ordinal);

    private static async Task<(KubeletPaths Paths, string Link)> StartAsync(WorkerWorld world)
    {
        world.Start(Pod(Container("main")));
        await world.SeeAsync(s => s.Phase == "Running");
        var container = Assert.Single(await world.Runtime.ListContainersAsync(null, default));
        return (world.Services().Paths, $"web_shop_main-{container.Id}.log");
    }
}
