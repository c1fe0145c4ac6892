using MiniKube.Testing.Host.Journal;
using MiniKube.Testing.Protocol;

namespace MiniKube.Testing.Tests.Exploring;

public sealed class RequestJournalTests
{
    [Fact]
    public void The_journal_is_bounded_and_heartbeats_do_not_displace_other_writes()
    {
        var (journal, write) = (new RequestJournal(TimeProvider.System), new JournalEntry("u", "", "update", "pods", "", "default", "a"));
        for (var i = 0; i <= RequestJournal.MaxWrites; i++) journal.Add(write);
        for (var i = 0; i <= RequestJournal.MaxWrites; i++) journal.Add(write with { Resource = "events" });

        Assert.Equal(RequestJournal.MaxWrites + RequestJournal.MaxHeartbeats, journal.Writes().Count);
        Assert.Equal(2, journal.Writes()[0].Sequence);
    }

    [Fact]
    public void Each_revision_belongs_to_one_write_even_if_a_later_write_is_recorded_first()
    {
        var (journal, write) = (new RequestJournal(TimeProvider.System), new JournalEntry("u", "", "update", "pods", "", "default", "a"));

        Assert.Equal(11, journal.Add(write, [11]).Revision);
        Assert.Equal(10, journal.Add(write, [10, 11]).Revision);
        Assert.False(journal.Add(write, [10, 11]).Changed);
    }

    [Fact]
    public void A_write_that_repeats_the_last_change_after_a_pause_is_a_heartbeat()
    {
        var clock = new SetClock();
        var journal = new RequestJournal(clock);
        (int Pause, string? Content)[] writes = [(0, "a"), (5, "a"), (0, "a"), (5, "b"), (5, null), (5, "b")];

        Assert.Equal([false, true, false, false, false, false], Array.ConvertAll(writes, write =>
        {
            clock.Now += TimeSpan.FromSeconds(write.Pause);
            return journal.Add(new("u", "", "update", "pods", "", "default", "a") { Changed = true, Content = write.Content }).Heartbeat;
        }));
    }

    private sealed class SetClock : TimeProvider
    {
        public DateTimeOffset Now { get; set; }

        public override DateTimeOffset GetUtcNow() => Now;
    }
}
