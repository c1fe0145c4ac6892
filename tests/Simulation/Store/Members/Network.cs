using System.Buffers;
using System.Runtime.InteropServices;
using MiniKube.ControlPlane.Store.Consensus.Peers;
using MiniKube.ControlPlane.Store.Membership;
using MiniKube.Simulation.Tests.Store.Engine;
using MiniKube.Simulation.Tests.Store.Oracle;

namespace MiniKube.Simulation.Tests.Store.Members;

/// <summary>
/// The network between members. Messages are delayed, lost, duplicated and reordered, and links can be cut in one direction. Proposals
/// forwarded to the leader are never duplicated, because a real connection does not do this either, and only for them would it matter.
/// </summary>
internal sealed class Network(EventQueue queue, Random random, StoreSettings settings, CommitRule rule, Trace trace)
{
    private const double Damaged = 0.05;
    private readonly Dictionary<ulong, SimMember> _members = [];

    /// <summary>The links that are cut.</summary>
    public HashSet<(ulong From, ulong To)> Cuts { get; } = [];

    /// <summary>Messages are no longer lost or delayed for long.</summary>
    public bool IsCalm { get; set; }

    public void Add(SimMember member) => _members.Add(member.Id, member);

    public void Send(SimMember from, Process sender, Message message)
    {
        message = Copied(message);
        if (settings is { Founders: > 1, MembershipChanges: false, BitFlips: false }) rule.Sent(message);
        if (message.Type == MessageType.Snapshot)
        {
            SendSnapshot(from, sender, message);
            return;
        }

        if (IsLost(message))
        {
            if (message.Type == MessageType.Append && random.Next(2) == 0)
                sender.Later(Delay(), () => from.Reports?.Unreachable(message.To));
            return;
        }

        queue.After(Delay(), () => Arrive(message));
        if (!IsCalm && message.Type != MessageType.Propose && random.NextDouble() < settings.Duplication)
            queue.After(Delay(), () => Arrive(message));
    }

    /// <summary>
    /// The real network serializes a message too: this reads the payloads from the sender's disk, so that the receiver does not refer to
    /// them.
    /// </summary>
    private static Message Copied(Message message)
    {
        static bool IsOnDisk(in Entry entry) => MemoryMarshal.TryGetMemoryManager<byte, MemoryManager<byte>>(entry.Data, out _);
        bool any = false;
        foreach (ref readonly Entry entry in message.Entries.Span) any |= IsOnDisk(entry);
        if (!any) return message;
        Entry[] entries = message.Entries.ToArray();
        foreach (ref Entry entry in entries.AsSpan())
            if (IsOnDisk(entry)) entry = entry with { Data = entry.Data.ToArray() };
        return message with { Entries = entries };
    }

    /// <summary>The time that a message takes.</summary>
    public long Delay() => 100 + random.NextInt64((IsCalm ? 1 : settings.MaxDelayMillis) * 1000L);

    /// <summary>What a member answers when another asks about its disk. One that cannot be reached counts as having no room.</summary>
    public bool HasRoom(ulong from, ulong to) => !Cuts.Contains((from, to)) && !Cuts.Contains((to, from))
        && _members.GetValueOrDefault(to)?.Reports is { HasRoom: true };

    private bool IsLost(Message message) =>
        Cuts.Contains((message.From, message.To)) || (!IsCalm && random.NextDouble() < settings.Loss);

    private void Arrive(Message message)
    {
        if (!_members.TryGetValue(message.To, out SimMember? target) || target.Process is not { } process) return;
        process.Run(() =>
        {
            if (target.Reports is not { } reports || reports.Members.Removed.Contains(message.From)) return;
            target.Port!.Hear(message);
            if (trace.IsKept) trace.Note("gets", target.Id, detail: message.ToString());
            else trace.Note("gets", target.Id, message.From, message.Index);
            _ = reports.ReceiveAsync(message, more: false, CancellationToken.None).AsTask();
        });
    }

    private void SendSnapshot(SimMember from, Process sender, Message message)
    {
        using Stream? file = from.Reports?.OpenSnapshot(message.Snapshot!.Index);
        if (file is null || IsLost(message))
        {
            sender.Later(Delay() * 10, () => from.Reports?.SnapshotSent(message.To, false));
            return;
        }

        var bytes = new byte[file.Length];
        file.ReadExactly(bytes);
        if (!IsCalm && random.NextDouble() < Damaged) bytes[random.Next(bytes.Length)] ^= 1;
        queue.After(Delay() * 3, () => ArriveSnapshot(from, sender, message, bytes));
    }

    private void ArriveSnapshot(SimMember from, Process sender, Message message, byte[] bytes)
    {
        void Report(bool arrived) => sender.Later(Delay(), () => from.Reports?.SnapshotSent(message.To, arrived));
        if (!_members.TryGetValue(message.To, out SimMember? target) || target.Process is not { } process)
        {
            Report(false);
            return;
        }

        bool answered = false;
        process.Run(() => _ = ReceiveAsync(target, message, bytes, arrived =>
        {
            answered = true;
            Report(arrived);
        }));
        queue.After(2_000_000, () =>
        {
            if (!answered) Report(false);
        });
    }

    private async Task ReceiveAsync(SimMember target, Message message, byte[] bytes, Action<bool> report)
    {
        try
        {
            if (target.Reports is not { } reports) throw new IOException("not there");
            target.Port!.Hear(message);
            trace.Note("gets snapshot", target.Id, message.From, message.Snapshot!.Index);
            await reports.ReceiveSnapshotAsync(message, new MemoryStream(bytes), CancellationToken.None);
            report(true);
        }
        catch (Exception failure) when (failure is IOException or InvalidDataException or PowerCutException)
        {
            report(false);
        }
    }
}

/// <summary>
/// The network connection of one process. As on the real network, it sends only to members that it knows from its member list or because
/// they have called. The latter matters for a member that is behind: it must answer a leader that it does not know yet, or the leader may
/// lack a quorum.
/// </summary>
/// <param name="fault">The planted bug; null for none.</param>
internal sealed class NetworkPort(Network network, SimMember member, Process process, CountedCopies? fault) : IPeerTransport
{
    private readonly HashSet<ulong> _heard = [];
    private HashSet<ulong> _known = [];

    public Task StartAsync(IPeerReports reports, CancellationToken cancellationToken)
    {
        member.Reports = reports;
        return Task.CompletedTask;
    }

    public void Send(Message message)
    {
        if (!process.IsAlive) return;
        if (_known.Contains(message.To) || _heard.Contains(message.To)) network.Send(member, process, fault?.Falsify(message) ?? message);
        else if (message.Type == MessageType.Snapshot) member.Reports!.SnapshotSent(message.To, false);
    }

    public Task<bool?> HasRoomAsync(ulong memberId, CancellationToken cancellationToken) =>
        Task.FromResult<bool?>(network.HasRoom(member.Id, memberId));

    public void SetMembers(MemberList members)
    {
        _known = [.. members.Members.Select(m => m.Id).Where(id => id != member.Id)];
        _heard.ExceptWith(members.Removed);
    }

    /// <summary>A member has called, so it can be answered from now on.</summary>
    public void Hear(Message message)
    {
        _heard.Add(message.From);
        fault?.Hear(message);
    }

    public ValueTask DisposeAsync()
    {
        _known = [];
        return ValueTask.CompletedTask;
    }
}
