using Etcdserverpb;
using MiniKube.Simulation.Tests.Store.Disks;
using MiniKube.Simulation.Tests.Store.Members;

namespace MiniKube.Simulation.Tests.Store;

/// <summary>The trouble of a minority's disks stays with that minority.</summary>
internal sealed partial class StoreWorld
{
    private const long TimeToStepAside = 5 * Second;
    private const int SickSeconds = 12;

    /// <summary>From then on, nobody but the members themselves moves the leadership.</summary>
    public bool HasSickMinority { get; private set; }

    /// <summary>The recovery that follows checks that the sick members catch up.</summary>
    private void CheckSickMinority()
    {
        HasSickMinority = true;
        RunFor(Second);
        bool includesLeader = Settings.Seed % 2 == 0;
        SimMember[] sick = [.. Members.OrderByDescending(m => (m == Leader) == includesLeader).Take(Settings.Founders / 2)];
        foreach (SimMember member in sick)
        {
            Trace.Note("has a sick disk", member.Id, detail: $"{Settings.LongSickness}");
            member.Machine.Become(Settings.LongSickness);
        }

        RunFor(TimeToStepAside);
        Queue<(ulong Committed, Front?[] Fronts)> earlier = new([Now()]);
        for (int second = 0; second < SickSeconds; second++)
        {
            SimMember leader = Members.Except(sick).FirstOrDefault(m => m.Front is { Consensus.Leader.IsLeader: true })
                ?? throw Broken("no healthy member leads");
            ulong before = Ledger.Last;
            leader.Process!.Run(() => _ = leader.Front!.Consensus.ProposeAsync(EmptyWrite(), CancellationToken.None).AsTask());
            RunFor(Second);
            if (Ledger.Model.Alarms.Count > 0) throw Broken("an alarm stops all writes");
            if (Ledger.Last == before) throw Broken("nothing was committed for a second");

            // A member that claims to have a leader keeps its clients, so it must not be far behind. One that has just started has none.
            earlier.Enqueue(Now());
            if (earlier.Count <= 3) continue;

            (ulong due, Front?[] fronts) = earlier.Dequeue();
            if (Now().Fronts.Intersect(fronts).Any(front => front?.Consensus is { Leader.HasLeader: true } c && c.AppliedIndex < due))
                throw Broken("a sick member serves data that is more than three seconds old");
        }

        (ulong Committed, Front?[] Fronts) Now() => (Ledger.Last, [.. sick.Select(m => m.Front)]);

        InvariantBrokenException Broken(string what) => new($"seed {Settings.Seed}, {Settings.LongSickness}: {what}");
    }

    /// <summary>A write that changes no key, because all clients may be waiting for a sick member.</summary>
    private static ControlPlane.Store.Consensus.Proposal EmptyWrite() => ControlPlane.Store.State.StoreCommand.Encode(
        new AlarmRequest { Action = AlarmRequest.Types.AlarmAction.Get }, ControlPlane.Store.Auth.Caller.Store);
}
