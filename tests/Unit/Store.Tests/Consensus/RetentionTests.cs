using System.Runtime.CompilerServices;
using MiniKube.ControlPlane.Store.Consensus;

namespace MiniKube.Store.Tests.Consensus;

/// <summary>What is finished is garbage at once, so that it does not survive a collection.</summary>
public sealed class RetentionTests
{
    [Fact]
    public void A_queue_does_not_keep_an_item_that_was_peeked_at_and_taken()
    {
        var queue = new LockedQueue<object>();
        AssertCollected(() =>
        {
            queue.Enqueue(new object());
            Assert.True(queue.TryPeek(out _));
            Assert.True(queue.TryDequeue(out object? item));
            return item;
        });
        Assert.True(queue.IsEmpty);
    }

    [Fact]
    public void An_applied_proposal_is_not_kept_until_the_next_tick()
    {
        var proposals = new PendingProposals(TimeProvider.System, new Random(1), limit: 10, TimeSpan.FromSeconds(5));
        AssertCollected(() =>
        {
            ulong number = proposals.Add(RequestKind.State, Proposal.Of("v"u8)).Number;
            return proposals.Take(new RequestEnvelope(RequestKind.State, proposals.Run, number))!;
        });
        Assert.Equal(0, proposals.Count);
    }

    private static void AssertCollected(Func<object> use)
    {
        WeakReference used = Track(use);
        GC.Collect();
        Assert.False(used.IsAlive);
    }

    [MethodImpl(MethodImplOptions.NoInlining)]
    private static WeakReference Track(Func<object> use) => new(use() ?? throw new InvalidOperationException("nothing was used"));
}
