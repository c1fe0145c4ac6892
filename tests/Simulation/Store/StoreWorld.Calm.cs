using Etcdserverpb;
using Google.Protobuf;
using MiniKube.ControlPlane.Store;
using MiniKube.ControlPlane.Store.Mvcc;
using MiniKube.Simulation.Tests.Store.Members;
using MiniKube.Simulation.Tests.Store.Oracle;

namespace MiniKube.Simulation.Tests.Store;

/// <summary>The recovery after the faults, and the checks at the end.</summary>
internal sealed partial class StoreWorld
{
    private const long LeaseGrace = 4 * Second;
    private long _calmSince;

    private void Heal()
    {
        Trace.Note("calm");
        Network.IsCalm = true;
        Network.Cuts.Clear();
        _calmSince = Queue.Now;
        foreach (SimMember member in Members.ToArray())
        {
            member.Machine.CutPowerIn(0);
            member.Machine.Become(Disks.DiskSickness.None);
            if (member.Process is { } process) process.PausedUntil = 0;
            member.IsKeptDown = false;
            member.Start();
        }
    }

    /// <summary>
    /// Checks that there is one leader, that all members are running and have the model's state, and that nothing still waits.
    /// </summary>
    private void CheckRecovered()
    {
        int before = Answers;
        RunFor(Second);
        for (int i = 0, free = 0; i < 100 && Answers == before && free < 10; i++)
        {
            // The quota may just have been exceeded. Then writes are refused until the member that raised the alarm checks again, so one
            // second without an alarm is required.
            free = Ledger.Model.Alarms.Count > 0 ? 0 : free + 1;
            RunFor(Second / 10);
        }

        if (Answers == before) throw new InvariantBrokenException("no request succeeds after the recovery");
        IsOver = true;
        RunFor(Second);
        for (int i = 0; i < 100 && Ledger.Model.Alarms.Count > 0; i++) RunFor(Second / 10);
        long delivered = Ledger.Model.Revision;
        RunFor(Second);
        for (int i = 0; i < 100 && (!IsLevel() || Ledger.Model.Alarms.Count > 0); i++)
            RunFor(Second / 10); // A last write may have gone over the quota only now.
        if (Leader is not { } leader) throw new InvariantBrokenException("there is no leader after the recovery");
        ControlPlane.Store.Membership.MemberList list = leader.Front!.Consensus.Members;
        foreach (ControlPlane.Store.Membership.Member member in list.Members)
        {
            SimMember found = Members.FirstOrDefault(m => m.Id == member.Id)
                ?? throw new InvariantBrokenException($"member {member.Id} was not started");
            CheckState(found, list);
        }

        if (Ledger.Model.Alarms.Count > 0)
            throw new InvariantBrokenException(
                $"there is enough space again, but these alarms remain: {string.Join(' ', Ledger.Model.Alarms)}");
        Leases.CheckEnded(Ledger.Model.Leases, Math.Max(_calmSince, leader.StartedAt), Queue.Now, LeaseGrace);
        foreach (Clients.WatchClient watcher in _watchers) watcher.CheckComplete(delivered);
        Ledger.CheckCompacted(_calmSince);
        History.Judge(Ledger.Model);
    }

    private bool IsLevel() =>
        Leader?.Front is { } leader && leader.Consensus.AppliedIndex >= Ledger.Last && leader.Consensus.Members.Members.All(m =>
        _members.Exists(s => s.Id == m.Id && s.Front is { } front && front.Consensus.AppliedIndex == leader.Consensus.AppliedIndex));

    private void CheckState(SimMember member, ControlPlane.Store.Membership.MemberList list)
    {
        if (member.Front is not { } front)
            throw new InvariantBrokenException(
                $"{member.Id} is not running after the recovery{(member.Refuses is { } why ? $": {why}" : "")}");
        StoreModel expected = Ledger.Model;
        MvccView view = front.State.View;
        if (view.Revision != expected.Revision || view.CompactRevision != expected.CompactRevision)
            throw new InvariantBrokenException(
                $"{member.Id} is at revision {view.Revision}, compact revision {view.CompactRevision}; expected {expected.Revision} and {expected.CompactRevision}");
        CheckKeys(member, view, expected);
        if (!front.State.Leases.Ids().SequenceEqual(expected.Leases))
            throw new InvariantBrokenException(
                $"{member.Id} has leases {string.Join(' ', front.State.Leases.Ids())}, expected {string.Join(' ', expected.Leases)}");
        if (ModelAuth.Text(front.State.Auth.State) is { } rights && rights != $"{expected.Auth[^1]}")
            throw new InvariantBrokenException($"{member.Id} has the permissions {rights}, expected {expected.Auth[^1]}");
        if (!front.State.Alarms.All.SequenceEqual(expected.Alarms.OrderBy(a => a.MemberID)))
            throw new InvariantBrokenException(
                $"{member.Id} has alarms {string.Join(' ', front.State.Alarms.All)}, expected {string.Join(' ', expected.Alarms)}");
        if (!front.Consensus.Members.Members.Select(m => m.Id).SequenceEqual(list.Members.Select(m => m.Id)))
            throw new InvariantBrokenException($"the member list of {member.Id} differs from the leader's");
        _hash ??= KvHash.Of(view, view.Revision);
        if (KvHash.Of(view, view.Revision) != _hash)
            throw new InvariantBrokenException($"the hash of {member.Id} at revision {view.Revision} differs from the others'");
    }

    private uint? _hash;

    private static void CheckKeys(SimMember member, MvccView view, StoreModel expected)
    {
        var everything = new RangeRequest { Key = ByteString.CopyFrom(0), RangeEnd = ByteString.CopyFrom(0) };
        for (long revision = Math.Max(1, view.CompactRevision); revision <= view.Revision; revision += Math.Max(1,
            (view.Revision - revision) / 3))
        {
            everything.Revision = revision;
            StoreError? refusal = RangeReader.Read(view, everything, out RangeResponse found, out _);
            if (refusal is not null || !found.Equals(expected.Read(everything, revision)))
                throw new InvariantBrokenException(
                    $"{member.Id} has at revision {revision} {refusal?.Message ?? found.ToString()}, expected {expected.Read(everything, revision)}");
        }
    }
}
