using MiniKube.Machinery.Hosting.Health;

namespace MiniKube.Hosting.Tests;

#pragma warning disable CS0618 // released programs use this wrapper
public sealed class FairSharesTests
{
    private readonly FairShares<int> _shares = new(1000);

    [Fact]
    public void A_holder_alone_gets_a_fifth_and_releases_a_slot_once()
    {
        var slots = Fill(1);
        Assert.Equal(200, slots.Count);
        slots[0].Dispose();
        slots[0].Dispose();
        Assert.Single(Fill(1));
    }

    [Fact]
    public void The_total_is_limited() => Assert.Equal(1000, Enumerable.Range(0, 100).Sum(holder => Fill(holder).Count));

    [Fact]
    public void Many_greedy_holders_leave_something_for_another()
    {
        var held = Enumerable.Range(0, 50).Select(Fill).ToList();
        // Each use ends after a while, and is followed by another.
        for (var round = 0; round < 50; round++)
        {
            for (var holder = 0; holder < held.Count; holder++)
            {
                held[holder].ForEach(slot => slot.Dispose());
                held[holder] = Fill(holder);
            }
        }

        Assert.True(Fill(100).Count >= 10);
    }

    private List<IDisposable> Fill(int holder) => [.. Enumerable.Range(0, 2000).Select(_ => _shares.TryTake(holder)).OfType<IDisposable>()];
}
