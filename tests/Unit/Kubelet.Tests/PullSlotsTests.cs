using MiniKube.Node.Kubelet.Images;

namespace MiniKube.Kubelet.Tests;

public sealed class PullSlotsTests
{
    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(1);
    private readonly TestTime _time = new();
    private readonly List<char> _preempted = [];

    private PullSlots Slots => field ??= new(nodeMemoryBytes: 0, _time);

    [Theory]
    [InlineData("a", "")]
    [InlineData("zz", "p")]
    [InlineData("qrstuvwxyz", "ponmlkji")]
    public void On_a_full_node_the_newer_pulls_make_room_for_namespaces_that_have_none(string waiting, string preempted)
    {
        Enter("abcdefghijklmnop" + waiting);
        _time.Advance(60);
        Assert.Equal(preempted, string.Concat(_preempted));
    }

    [Theory]
    [InlineData("aaaa", 3)]
    [InlineData("aaabbbcccddee", 11)]
    [InlineData("abcdefghijklmnopqrst", 16)]
    public void Pulls_are_limited_for_each_namespace_and_for_the_node(string namespaces, int running) =>
        Assert.Equal(running, Enter(namespaces).Count(pull => pull.IsCompleted));

    [Theory]
    [InlineData("aaabbbcccdd")]
    [InlineData("abcdefghijklmnopbz")]
    public async Task A_freed_slot_goes_to_the_waiting_namespace_with_the_fewest_pulls(string namespaces)
    {
        var pulls = Enter(namespaces);
        Assert.False(pulls[^1].IsCompleted);
        (await pulls[0]).Dispose();
        await pulls[^1].WaitAsync(Timeout);
    }

    [Fact]
    public async Task A_canceled_pull_takes_no_slot()
    {
        var pulls = Enter("aaa");
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => Slots.EnterAsync("a", () => { }, new(canceled: true)));
        (await pulls[0]).Dispose();
        Assert.True(Enter("a")[0].IsCompleted);
    }

    private Task<IDisposable>[] Enter(string namespaces) =>
        [.. namespaces.Select(ns => Slots.EnterAsync($"{ns}", () => _preempted.Add(ns), default))];
}
