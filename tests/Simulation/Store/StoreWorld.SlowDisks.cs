using MiniKube.Simulation.Tests.Store.Disks;
using MiniKube.Simulation.Tests.Store.Members;

namespace MiniKube.Simulation.Tests.Store;

/// <summary>A store whose disks are slow is not down: no write fails, the leader stays, and a lost leader is replaced.</summary>
internal sealed partial class StoreWorld
{
    private const int SlowSeconds = 30;

    private long SlowSync => Settings.SlowSyncMillis * 1000L;

    private void CheckSlowMajority()
    {
        HasSickMinority = true;
        RunFor(3 * Second);
        SimMember leader = Leader ?? throw SlowBroken("there is no leader at first");
        ulong term = leader.Front!.Consensus.Leader.Term;

        // In every other run, one follower keeps its fast disk. It is no majority, so it must wait for the others.
        SimMember? fast = Settings.Seed % 2 == 0 ? Members.FirstOrDefault(member => member != leader) : null;
        foreach (SimMember member in Members.Where(member => member != fast))
        {
            member.Machine.Become(DiskSickness.Slow);
        }

        CheckNoWriteFails();
        if (Members.Any(member => member.Front!.Consensus.Leader.Term != term))
        {
            throw SlowBroken("the leader has changed");
        }

        if (Settings.Founders > 1)
        {
            leader.IsKeptDown = true;
            leader.Kill();
            RunFor((20 * Second) + (20 * SlowSync));
            CheckNoWriteFails();
        }
    }

    private void CheckNoWriteFails()
    {
        List<Task> writes = [];
        for (int second = 0; second < SlowSeconds; second++)
        {
            writes.AddRange(Members.Where(member => !member.IsKeptDown).Select(Write));
            RunFor(Second);
        }

        RunFor(5 * SlowSync);
        Task? failed = writes.Find(write => !write.IsCompletedSuccessfully);
        if (failed is not null)
        {
            throw SlowBroken($"a write has not succeeded: {failed.Exception?.InnerException?.Message ?? "it still waits"}");
        }
    }

    private InvariantBrokenException SlowBroken(string what) => new($"seed {Settings.Seed}, syncs of {Settings.SlowSyncMillis} ms: {what}");
}
