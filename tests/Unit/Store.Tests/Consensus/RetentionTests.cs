using System.Runtime.CompilerServices;
using MiniKube.ControlPlane.Store.Consensus;
using MiniKube.Machinery.Raft;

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

    [Theory]
    [InlineData(10, true)]
    [InlineData(70, false)]
    public void Large_payloads_leave_the_log_although_they_are_few(int count, bool areApplied)
    {
        var core = new RaftNode(new RaftConfig { Id = 1, Random = new Random(1) }, RecoveredState.Bootstrap([(1, default)]));
        var offloader = new PayloadOffloader(core, inMemory: 256);
        ReadOnlyMemory<byte> onDisk = new byte[1 << 20];
        Work();
        core.CampaignIfAlone();
        Work();
        AssertCollected(() => Enumerable.Range(0, count).Select(_ => Commit()).ToList()[0]);
        GC.KeepAlive(offloader);

        byte[] Commit()
        {
            var payload = new byte[onDisk.Length];
            Assert.Equal(ProposeOutcome.Accepted, core.Propose(payload));
            Work();
            return payload;
        }

        void Work()
        {
            while (core.HasReady)
            {
                Ready ready = core.Ready();
                core.Advance(ready);
                if (!ready.Entries.IsEmpty) offloader.Add(ready.Entries, [onDisk]);
            }

            core.ReportApplied(core.Committed);
            if (areApplied) offloader.Applied(core.Committed);
        }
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
