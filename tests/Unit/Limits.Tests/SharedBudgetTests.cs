using MiniKube.Machinery.Limits;

namespace MiniKube.Limits.Tests;

public sealed class SharedBudgetTests
{
    [Fact]
    public void Each_rule_divides_a_hundred_among_three_greedy_holders()
    {
        Assert.Equal([100, 100, 100], Shares(Share.PerHolder));
        Assert.Equal([100, 0, 0], Shares(Share.FirstCome));
        Assert.Equal([100, 50, 25], Shares(Share.HalfOfOthers));
        Assert.Equal([20, 16, 13], Shares(Share.OfWhatIsFree()));
    }

    [Fact]
    public void What_is_refused_takes_nothing_and_is_counted()
    {
        var budget = new SharedBudget<string>(LimitTests.Of(10), Share.PerHolder);
        var taken = budget.TryTake("a", 7);

        Assert.Null(budget.TryTake("a", 4));
        Assert.Equal((7, 1), (budget.HeldBy("a"), budget.Limit.TimesReached));
        taken!.Dispose();
        taken.Dispose();
        Assert.Equal(0, budget.HeldBy("a"));
    }

    [Fact]
    public void A_holder_over_the_limit_can_give_back()
    {
        var budget = new SharedBudget<string>(LimitTests.Of(10), Share.FirstCome);
        budget.Add("a", 30);

        Assert.False(budget.TryAdd("b", 1));
        Assert.True(budget.TryAdd("a", -5));
        Assert.Equal(25, budget.HeldBy("a"));
    }

    private static int[] Shares(ShareRule rule)
    {
        var budget = new SharedBudget<int>(LimitTests.Of(100), rule);
        return [.. Enumerable.Range(0, 3).Select(holder => Enumerable.Range(0, 1000).Count(_ => budget.TryAdd(holder, 1)))];
    }
}
