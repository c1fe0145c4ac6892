using MiniKube.Simulation.Tests.Store.Disks;
using MiniKube.Simulation.Tests.Store.Members;

namespace MiniKube.Simulation.Tests.Store;

/// <summary>Writes resume whenever a majority is well, whatever has happened before, and whatever the rest suffers.</summary>
internal sealed partial class StoreWorld
{
    private const long TimeToResume = 30 * Second;

    private void CheckOutages()
    {
        HasSickMinority = true;
        for (int outage = 0; outage < Settings.Outages; outage++)
        {
            SimMember[] members = [.. Members];
            Random.Shuffle(members);
            SimMember[] majority = members[(members.Length / 2)..];

            // The minority stays sick. Beside it, the others restart, or are sick for a while too.
            foreach (SimMember member in members.Except(majority))
            {
                SickenAtRandom(member);
            }

            foreach (SimMember member in majority)
            {
                Disturb(member);
                RunFor(Random.NextInt64(6 * Second));
            }

            foreach (SimMember member in majority)
            {
                member.Machine.Become(DiskSickness.None);
                member.IsKeptDown = false;
                member.Start();
            }

            CheckWritesResume(majority);
        }

        if (Settings.Outages > 0)
        {
            CheckAlarmOfSlowMember();
        }
    }

    /// <summary>A member that gets room again may be too slow to clear its own alarm.</summary>
    private void CheckAlarmOfSlowMember()
    {
        foreach (SimMember member in Members)
        {
            member.Machine.Become(DiskSickness.NearlyFull);
        }

        RunFor(TimeToResume);
        SimMember slow = Members.First(member => member != Leader);
        SimMember[] others = [.. Members.Where(member => member != slow)];
        slow.Machine.IsAlsoSlow = true;
        for (int write = 0; write < SickSeconds; write++)
        {
            _ = Write(others[0]);
            RunFor(Second);
        }

        foreach (SimMember member in Members)
        {
            member.Machine.Become(DiskSickness.None);
        }

        CheckWritesResume(others);
        slow.Machine.IsAlsoSlow = false;
    }

    private void Disturb(SimMember member)
    {
        switch (Random.Next(3))
        {
            case 0:
                member.IsKeptDown = true;
                member.Kill();
                break;
            case 1:
                SickenAtRandom(member);
                break;
            default:
                break;
        }
    }

    private void SickenAtRandom(SimMember member)
    {
        // Half of the sick disks are nearly full, because their members keep running and raise alarms.
        DiskSickness sickness = Random.Next(2) == 0 ? DiskSickness.NearlyFull : AnySickness();
        Trace.Note("has a sick disk", member.Id, detail: $"{sickness}");
        member.Machine.Become(sickness);
    }

    private DiskSickness AnySickness() => (DiskSickness)Random.Next(1, Enum.GetValues<DiskSickness>().Length);

    private void CheckWritesResume(SimMember[] well)
    {
        Trace.Note("a majority is well", detail: string.Join(' ', well.Select(member => member.Id)));
        long end = Queue.Now + TimeToResume;
        while (Queue.Now < end)
        {
            Task[] writes = [.. well.Select(Write)];
            RunFor(Second);
            if (Ledger.Model.Alarms.Count == 0 && writes.All(write => write.IsCompletedSuccessfully))
            {
                return;
            }
        }

        throw new InvariantBrokenException(
            $"seed {Settings.Seed}: a majority is well, but writes do not resume; alarms: {string.Join(' ', Ledger.Model.Alarms)}");
    }

    /// <summary>Makes a write through a member. The task never completes if the member is not running.</summary>
    private static Task Write(SimMember member)
    {
        var started = new TaskCompletionSource<Task>();
        Front? front = member.Front;
        if (front is not null)
        {
            member.Process!.Run(() => started.SetResult(WriteAsync(front)));
        }

        return started.Task.Unwrap();
    }

    private static async Task WriteAsync(Front front) => await front.Consensus.ProposeAsync(EmptyWrite(), CancellationToken.None);
}
