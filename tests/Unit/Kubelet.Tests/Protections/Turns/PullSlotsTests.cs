namespace MiniKube.Kubelet.Tests.Protections.Turns;

public sealed class PullSlotsTests
{
    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(1);
    private readonly PullSlots _slots = new();

    [Theory]
    [InlineData("aaaa", 3)]
    [InlineData("aaabbbcccddee", 11)]
    [InlineData("abcdefghijklmnopqrst", 20)]
    public void Each_namespace_has_one_slot_and_shares_the_others(string namespaces, int running) =>
        Assert.Equal(running, Enter(namespaces).Count(pull => pull.IsCompleted));

    [Theory]
    [InlineData("aaabbbcccdd")]
    [InlineData("aaabbbccddcee")]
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
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => _slots.EnterAsync("a", new CancellationToken(canceled: true)));
        (await pulls[0]).Dispose();
        Assert.True(Enter("a")[0].IsCompleted);
    }

    private Task<IDisposable>[] Enter(string namespaces) => [.. namespaces.Select(ns => _slots.EnterAsync($"{ns}", default))];
}
