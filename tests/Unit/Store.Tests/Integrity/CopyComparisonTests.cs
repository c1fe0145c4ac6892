using MiniKube.ControlPlane.Store.Consensus;
using MiniKube.ControlPlane.Store.Integrity;
using MiniKube.ControlPlane.Store.Membership;

namespace MiniKube.Store.Tests.Integrity;

public sealed class CopyComparisonTests
{
    private static readonly HistoryHash Own = new(Revision: 10, CompactRevision: 5, NewestRevision: 10, Hash: 1);

    [Fact]
    public void Only_hashes_of_the_same_revision_and_history_are_compared()
    {
        var found = Compare(
            Own, Own with { NewestRevision = 12 }, Own with { CompactRevision = 6, Hash = 2 }, Own with { Revision = 9, Hash = 2 }, null,
            Own with { Hash = 2 });
        Assert.Equal(2, found.Agreeing.Count);
        Assert.Equal(3, found.Unknown.Count);
        Assert.Equal("m6", CopyComparison.Names(found.Differing));
    }

    [Fact]
    public void A_member_that_differs_from_the_majority_is_corrupt()
    {
        var other = Own with { Hash = 2 };
        Assert.False(Compare(Own, Own).IsOutvoted);
        Assert.False(Compare(Own, other).IsOutvoted);
        Assert.True(Compare(other, other).IsOutvoted);
        Assert.False(Compare(other).IsOutvoted);
        Assert.False(Compare(other, null).IsOutvoted);
        Assert.False(Compare(other, Own with { Hash = 3 }).IsOutvoted);
        Assert.False(Compare(null, null).IsOutvoted);
        Assert.True(Compare(Own, other, other, other).IsOutvoted);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_member_without_an_answer_counts_toward_the_majority_unless_it_is_a_learner(bool isLearner)
    {
        var (voter, other) = (new Member { Id = 1, PeerUrls = [] }, Own with { Hash = 2 });
        var silent = voter with { IsLearner = isLearner };
        Assert.Equal(isLearner, CopyComparison.Of(Own, [(voter, Own), (voter, other), (silent, null)]).IsConfirmed);
        Assert.Equal(isLearner, CopyComparison.Of(Own, [(voter, other), (voter, other), (silent, null)]).IsOutvoted);
    }

    private static CopyComparison Compare(params HistoryHash?[] others) =>
        CopyComparison.Of(Own, others.Select((h, i) => (new Member { Id = (ulong)i + 1, Name = $"m{i + 1}", PeerUrls = [] }, h)));
}
