namespace MiniKube.Kubelet.Tests.Protections;

public sealed class LimitEventTests : IDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("mk-limits-");

    public void Dispose() => _folder.Delete(recursive: true);

    [Theory]
    [InlineData("pids.max=1024,pids.peak=1024,pids.current=0", 0, 1)]
    [InlineData("pids.max=1024,pids.peak=1024,pids.current=1024", 2, 1)]
    [InlineData("pids.max=1024,pids.peak=900,pids.current=900,c/pids.events=max 3", 1, 0)]
    [InlineData("pids.max=max,pids.peak=5000", 1, 0)]
    [InlineData("pids.max=1024,pids.current=1000,c/pids.events=max 3", 1, 1)]
    [InlineData("pids.max=1024,pids.current=1000,c/pids.events=max 0", 1, 0)]
    public async Task A_pod_at_its_process_limit_is_told_once_even_if_it_ends_before_a_check(string files, int checks, int warnings)
    {
        await using var world = new WorkerWorld();
        var (root, pod) = (_folder.FullName, Samples.Pod());
        _folder.CreateSubdirectory("pids/pod/c");
        foreach (var file in files.Split(',').Select(f => f.Split('=')))
            await File.WriteAllTextAsync($"{root}/pids/pod/{file[0]}", file[1]);
        var limits = new KernelLimitEvents(new PodCgroups(root), _ => "/pod", new KubeletPaths(root, root), world, world.Time);

        await ((IPodGuard)limits).PreSetUpVolumesAsync(pod);
        for (var i = 0; i < checks; i++) limits.Check();
        Assert.Equal(Math.Min(checks, warnings), world.Events.Count);
        await ((IPodGuard)limits).PreTearDownVolumesAsync(pod.Uid);

        Assert.Equal(warnings, world.Events.Count(e => e.Contains("limit pod-pids", StringComparison.Ordinal)));
    }

    [Fact]
    public async Task Only_the_pod_that_waits_for_a_pull_is_told()
    {
        await using var world = new WorkerWorld();
        var slots = new PullSlots { Waits = new WaitEvents(world, world.Time) };
        for (var i = 0; i < 4; i++) _ = slots.EnterAsync(Samples.Pod(), default);
        world.Time.Advance(9);
        Assert.Empty(world.Events);
        world.Time.Advance(1);
        Assert.Contains("limit image-pulls", Assert.Single(world.Events), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_slow_start_is_not_reported_as_a_wait()
    {
        await using var world = new WorkerWorld();
        var queue = new StartQueue(1, world.Time) { Waits = new WaitEvents(world, world.Time) };
        await queue.ContainerAsync(Samples.Pod(), () => Task.Run(() => world.Time.Advance(60)), default);
        Assert.Empty(world.Events);
    }
}
