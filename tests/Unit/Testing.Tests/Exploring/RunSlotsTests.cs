using MiniKube.Testing.Runs;

namespace MiniKube.Testing.Tests.Exploring;

public sealed class RunSlotsTests
{
    private static readonly CancellationToken None = CancellationToken.None;

    /// <summary>Each letter is a run, one after the other: it ends well, or it stalls.</summary>
    [Theory]
    [InlineData("", 2)]
    [InlineData("ww", 4)]
    [InlineData("wwwwwwww", 6)]
    [InlineData("wwwws", 3)]
    [InlineData("wwwwssss", 1)]
    [InlineData("swwwwwwwww", 1)]
    [InlineData("swwwwwwwwww", 2)]
    [InlineData("swwwwwswwwww", 1)]
    public async Task The_number_of_runs_at_once_follows_the_stalls(string runs, int expected)
    {
        var slots = new RunSlots(first: 2, most: 6);
        foreach (var run in runs) (await slots.TakeAsync(None)).End(hasStalled: run == 's');

        Assert.Equal(expected, Take(slots, 10).Count(slot => slot.IsCompleted));
    }

    [Fact]
    public async Task A_stall_that_hits_all_runs_counts_once_and_holds_back_their_repetitions()
    {
        var slots = new RunSlots(first: 6, most: 6);

        foreach (var slot in await Task.WhenAll(Take(slots, 6))) slot.End(hasStalled: true);

        Assert.Equal(3, Take(slots, 6).Count(slot => slot.IsCompleted));
    }

    [Fact]
    public async Task A_run_that_only_waits_makes_room_for_one_other()
    {
        var slots = new RunSlots(first: 1, most: 1);
        var slot = await slots.TakeAsync(None);

        slot.Leave();
        slot.Leave();
        slot.End(hasStalled: false);

        Assert.Equal(1, Take(slots, 3).Count(next => next.IsCompleted));
    }

    private static List<Task<RunSlots.Slot>> Take(RunSlots slots, int count) =>
        [.. Enumerable.Range(0, count).Select(_ => slots.TakeAsync(None))];
}
