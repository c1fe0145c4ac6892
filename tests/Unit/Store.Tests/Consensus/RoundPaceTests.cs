using Microsoft.Extensions.Time.Testing;
using MiniKube.ControlPlane.Store.Consensus;

namespace MiniKube.Store.Tests.Consensus;

/// <summary>Whether a few entries wait for the current batch depends on how long batches take.</summary>
public sealed class RoundPaceTests
{
    private readonly FakeTimeProvider _time = new();
    private readonly RoundPace _pace;

    public RoundPaceTests() => _pace = new RoundPace(_time);

    [Fact]
    public void Entries_wait_for_short_rounds_only()
    {
        Assert.True(_pace.MinEntriesForFurtherRound > 1);
        for (ulong i = 1; i <= 50; i++) Round(i, 2);
        Assert.True(_pace.MinEntriesForFurtherRound > 1);
        for (ulong i = 51; i <= 100; i++) Round(i, 40);
        Assert.Equal(1, _pace.MinEntriesForFurtherRound);
        for (ulong i = 101; i <= 150; i++) Round(i, 2);
        Assert.True(_pace.MinEntriesForFurtherRound > 1);
    }

    [Fact]
    public void One_round_is_measured_at_a_time()
    {
        _pace.Opened(10);
        for (ulong i = 11; i < 60; i++)
        {
            _time.Advance(TimeSpan.FromMilliseconds(5));
            _pace.Opened(i);
            _pace.Committed(9);
        }

        Assert.True(_pace.MinEntriesForFurtherRound > 1);
        _pace.Committed(10);
        Assert.Equal(1, _pace.MinEntriesForFurtherRound);
    }

    [Fact]
    public void A_round_of_a_lost_leader_is_not_measured()
    {
        _pace.Opened(10);
        _time.Advance(TimeSpan.FromHours(1));
        _pace.Forget();
        _pace.Committed(10);
        Assert.True(_pace.MinEntriesForFurtherRound > 1);
    }

    [Theory]
    [InlineData(2, 1, 1)] // a single client
    [InlineData(2, 5, 5)]
    [InlineData(2, 1000, 16)]
    [InlineData(50, 5, 1)] // long rounds overlap instead
    public void The_next_round_waits_for_as_many_entries_as_were_uncommitted(int milliseconds, ulong uncommitted, int expected)
    {
        for (ulong i = 1; i <= 100; i++) Round(i, milliseconds);
        _pace.Expect(uncommitted);
        _pace.Expire();
        Assert.Equal(expected, _pace.MinEntriesForRound);
        _pace.Opened(101);
        Assert.Null(_pace.Delay);
    }

    [Theory]
    [InlineData(1, 3)]
    [InlineData(9, 8)]
    public void The_delay_is_at_most_three_rounds_and_eight_milliseconds(int round, int delay)
    {
        for (ulong i = 1; i <= 100; i++) Round(i, round);
        _pace.Expect(5);
        _time.Advance(TimeSpan.FromMilliseconds(delay));
        _pace.Expire();
        Assert.Equal(1, _pace.MinEntriesForRound);
    }

    [Theory]
    [InlineData(1, 1, 0)]
    [InlineData(8, 1, 10)]
    [InlineData(1, 8, 10)]
    public void On_a_slow_disk_a_round_waits_for_several_writers(ulong entriesBefore, ulong entries, int delay)
    {
        _pace.SyncTime = TimeSpan.FromMilliseconds(50);
        for (ulong i = 1; i <= 100; i++) Round(i, 60);

        _pace.Expect(entriesBefore);
        _pace.Expect(entries);

        Assert.Equal(RoundPace.EntriesWorthASlowRound, _pace.MinEntriesForFurtherRound);
        Assert.Equal(TimeSpan.FromMilliseconds(delay), _pace.Delay ?? TimeSpan.Zero);
    }

    private void Round(ulong index, int milliseconds)
    {
        _pace.Opened(index);
        _time.Advance(TimeSpan.FromMilliseconds(milliseconds));
        _pace.Committed(index);
    }
}
