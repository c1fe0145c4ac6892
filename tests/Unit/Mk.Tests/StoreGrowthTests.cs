using MiniKube.Cli.Mk.StoreAccess;
using MiniKube.Machinery.Cluster;

namespace MiniKube.Mk.Tests;

public sealed class StoreGrowthTests
{
    [Theory]
    [InlineData(1, null, 3, 1)]
    [InlineData(3, null, 5, 3)]
    [InlineData(3, null, 3, null)]
    [InlineData(3, null, 1, null)]
    [InlineData(3, 1, 3, 1)]
    [InlineData(3, 1, 5, 1)]
    public void A_growth_is_noted_until_it_is_complete(int stores, int? unfinished, int wanted, int? from)
    {
        var saved = new ClusterSpec { Stores = stores, StoresGrowingFrom = unfinished };
        Assert.Equal(from, StoreGrowth.Plan(saved with { Stores = wanted }, saved).StoresGrowingFrom);
    }

    /// <summary>Each letter is a member: a voter that is up, one that is down, or a learner. The first one leaves.</summary>
    [Theory]
    [InlineData("u", false)]
    [InlineData("ul", false)]
    [InlineData("lu", true)]
    [InlineData("uu", true)]
    [InlineData("uud", false)]
    [InlineData("duu", true)]
    [InlineData("uuuud", true)]
    [InlineData("uuudd", false)]
    public void A_member_may_leave_if_the_rest_has_a_quorum(string states, bool mayLeave)
    {
        StoreMemberState[] members =
            [.. states.Select((s, i) => new StoreMemberState((ulong)i, $"m{i}", "", "", s == 'l', s != 'd', false))];
        Assert.Equal(mayLeave, StoreMembership.RefusalToRemove(members, members[0]) is null);
    }
}
