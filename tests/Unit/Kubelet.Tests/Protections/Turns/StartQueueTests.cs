namespace MiniKube.Kubelet.Tests.Protections.Turns;

public sealed class StartQueueTests
{
    private static readonly Pod Pod = Samples.Pod(Samples.Container("app"));
    private readonly TestTime _time = new();
    private readonly TaskCompletionSource<string> _slow = new();
    private readonly StartQueue _queue;
    private readonly Task<string>[] _running;

    public StartQueueTests()
    {
        _queue = new StartQueue(2, _time);
        _running = [_queue.SandboxAsync(Pod, () => _slow.Task, default), _queue.SandboxAsync(Pod, () => _slow.Task, default)];
    }

    [Fact]
    public async Task A_start_waits_until_another_has_ended_even_by_failing()
    {
        var next = Quick(Pod);
        Assert.False(next.IsCompleted);
        _slow.SetException(new IOException("no network"));
        await next;
        await Assert.ThrowsAsync<IOException>(() => _running[0]);
    }

    [Fact]
    public async Task A_start_that_hangs_makes_room_and_goes_on()
    {
        var next = Quick(Pod);
        _time.Advance(StartQueue.LongestTurn.TotalSeconds);
        await next;
        _slow.SetResult("late");
        Assert.Equal("late", await _running[0]);
    }

    [Fact]
    public void Containers_and_other_namespaces_do_not_wait()
    {
        Assert.True(_queue.ContainerAsync(Pod, () => Task.CompletedTask, default).IsCompletedSuccessfully);
        Assert.True(Quick(In("other")).IsCompletedSuccessfully);
    }

    [Fact]
    public void Many_namespaces_share_the_turns_of_the_node()
    {
        foreach (var name in (string[])["a", "b", "c", "d"]) _ = _queue.SandboxAsync(In(name), () => _slow.Task, default);
        Assert.False(Quick(In("e")).IsCompleted);
    }

    [Fact]
    public async Task A_pod_that_is_deleted_leaves_the_queue()
    {
        using var deleted = new CancellationTokenSource();
        var next = _queue.SandboxAsync(Pod, () => throw new InvalidOperationException("started"), deleted.Token);
        await deleted.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => next);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task The_ninth_container_with_subPaths_waits_until_another_has_started_or_hangs(bool hangs)
    {
        var container = Samples.Container("app") with { VolumeMounts = [new() { Name = "v", SubPath = "a" }] };
        var turns = await Task.WhenAll(Enumerable.Range(0, 8).Select(_ => _queue.EnterSubPathsAsync(Pod, container, default)));
        var ninth = _queue.EnterSubPathsAsync(Pod, container, default);
        Assert.Null(await _queue.EnterSubPathsAsync(Pod, Samples.Container("plain"), default));
        Assert.False(ninth.IsCompleted);

        if (hangs) _time.Advance(StartQueue.LongestTurn.TotalSeconds);
        else turns[0]!.Dispose();

        Assert.NotNull(await ninth);
    }

    private static Pod In(string name) => Pod with { Metadata = Pod.Metadata! with { Namespace = name } };

    private Task<string> Quick(Pod pod) => _queue.SandboxAsync(pod, () => Task.FromResult("quick"), default);
}
