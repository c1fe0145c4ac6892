using System.Security.Cryptography;
using System.Text;

namespace MiniKube.Node.Proxy.LoadBalancers;

/// <summary>What a node does about a load balancer address after a tick.</summary>
public enum ElectionStep
{
    Wait,

    /// <summary>Asks whether anybody answers for the address.</summary>
    Probe,

    /// <summary>Tells the link that this node answers for it.</summary>
    Announce,
}

/// <summary>Decides whether this node answers for one address, from the ARP packets of its link alone. The holder announces the address
/// every second. When it falls silent, the others probe: its kernel still replies if only its proxy has stopped. If nobody replies, one of
/// them takes the address, and keeps it when the earlier holder returns. Pure. It counts ticks instead of time, so a process that was
/// paused does not take the pause for silence.</summary>
/// <param name="mac">This node's address on the link, in lower case.</param>
/// <param name="isHeld">Whether the node already has the address.</param>
public sealed class AddressElection(string address, string mac, bool isHeld)
{
    public static readonly TimeSpan Tick = TimeSpan.FromMilliseconds(250);

    private const int TicksPerAnnouncement = 4, QuietTicks = TicksPerAnnouncement + 1, MinProbes = 3, MaxFurtherProbes = 3;

    /// <summary>Differs between nodes, so that they rarely take an address at the same time, and each gets some of the addresses.</summary>
    private readonly int _probes = MinProbes + (SHA256.HashData(Encoding.ASCII.GetBytes($"{address} {mac}"))[0] % (MaxFurtherProbes + 1));

    /// <summary>The ticks since the last announcement of this node, or since the last packet of another holder.</summary>
    private int _ticks = QuietTicks;

    public bool IsHeld { get; private set; } = isHeld;

    /// <summary>Records that another device has announced the address or replied for it. Of two holders, the lower MAC address wins.
    /// </summary>
    public void Hear(string holder)
    {
        if (IsHeld && string.CompareOrdinal(mac, holder) < 0) _ticks = TicksPerAnnouncement;
        else (IsHeld, _ticks) = (false, 0);
    }

    public ElectionStep Advance()
    {
        _ticks++;
        if (_ticks > QuietTicks + _probes) IsHeld = true;
        if (!IsHeld) return _ticks > QuietTicks ? ElectionStep.Probe : ElectionStep.Wait;
        if (_ticks < TicksPerAnnouncement) return ElectionStep.Wait;
        _ticks = 0;
        return ElectionStep.Announce;
    }
}
