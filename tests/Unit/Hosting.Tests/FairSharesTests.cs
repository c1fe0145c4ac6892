using MiniKube.Machinery.Hosting.Health;

namespace MiniKube.Hosting.Tests;

public sealed class FairSharesTests
{
    private readonly FairShares _shares = new(1000);

    [Fact]
    public void Each_holder_gets_a_quarter_of_what_the_others_have_left()
    {
        int[] taken = [.. Enumerable.Range(0, 100).Select(holder => TakeAll($"{holder}"))];
        Assert.Equal([250, 188, 141, 106, 79], taken[..5]);
        Assert.Equal(22, taken.Count(n => n > 0));
        Assert.Equal(1000, taken.Sum());
    }

    [Fact]
    public void A_slot_is_released_once()
    {
        var first = _shares.TryTake("a")!;
        TakeAll("a");
        first.Dispose();
        first.Dispose();
        Assert.Equal(1, TakeAll("a"));
    }

    private int TakeAll(string holder) => Enumerable.Range(0, 2000).Count(_ => _shares.TryTake(holder) is not null);
}
