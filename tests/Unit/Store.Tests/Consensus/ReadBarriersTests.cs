using MiniKube.ControlPlane.Store.Consensus;

namespace MiniKube.Store.Tests.Consensus;

public sealed class ReadBarriersTests
{
    [Fact]
    public void Reads_that_are_postponed_several_times_complete_with_the_next_round()
    {
        var reads = new ReadBarriers(TimeProvider.System, new Random(1), TimeSpan.FromSeconds(5), TimeSpan.FromSeconds(3));
        List<Task> waiting = [reads.Join(out _)];
        for (int i = 0; i < 3; i++)
        {
            ulong round = reads.NextRound();
            waiting.Add(reads.Join(out _));
            reads.Postpone(round);
        }

        reads.Confirmed(reads.NextRound(), index: 0);

        Assert.All(waiting, read => Assert.True(read.IsCompletedSuccessfully));
    }

    [Fact]
    public void A_late_answer_to_a_repeated_round_proves_it_but_not_the_next_one()
    {
        var time = new Microsoft.Extensions.Time.Testing.FakeTimeProvider();
        var reads = new ReadBarriers(time, new Random(1), TimeSpan.FromSeconds(5), TimeSpan.FromSeconds(3));
        Task read = reads.Join(out _);
        ulong first = reads.NextRound();
        time.Advance(TimeSpan.FromSeconds(1));
        ulong repeated = reads.NextRound();

        reads.Confirmed(first, index: 0);
        Task next = reads.Join(out _);
        reads.NextRound();
        reads.Confirmed(repeated, index: 0);

        Assert.True(read.IsCompletedSuccessfully);
        Assert.False(next.IsCompleted);
    }
}
