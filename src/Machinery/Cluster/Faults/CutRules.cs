using System.Globalization;
using System.Text;
using MiniKube.Machinery.Cluster.Processes;

namespace MiniKube.Machinery.Cluster.Faults;

/// <param name="Group">The traffic group of the process.</param>
/// <param name="From">That of the only process it is cut off from; null for all others, and for everything beyond the network.</param>
internal sealed record ProcessCut(int Group, int? From);

/// <summary>
/// The iptables rules that cut processes of one network off from each other. A connection does not show who is at its other end, so each
/// side marks it when it sends a packet. Packets of connections that both sides have marked are dropped. This works in both directions, for
/// open and for new connections, whatever their ports.
/// </summary>
internal static class CutRules
{
    public const string Sent = "mk-cut-out";
    public const string Received = "mk-cut-in";

    /// <summary>Each cut needs two of the 32 bits of a connection's mark.</summary>
    public const int MaxCuts = 16;

    /// <summary>The input of <c>iptables-restore --noflush</c>.</summary>
    /// <param name="device">The network device to everything else. Null on a machine, where any device may lead to the others, and only
    /// the connections of the process itself are marked.</param>
    public static string Text(IReadOnlyList<ProcessCut> cuts, string? device)
    {
        var text = new StringBuilder($"*filter\n:{Sent} - [0:0]\n:{Received} - [0:0]\n");
        for (var i = 0; i < cuts.Count; i++)
            Append(text, cuts[i], device, $"0x{1u << (2 * i):x}", $"0x{2u << (2 * i):x}", $"0x{3u << (2 * i):x}");
        return text.Append(CultureInfo.InvariantCulture, $"-I OUTPUT -j {Sent}\n-I INPUT -j {Received}\nCOMMIT\n").ToString();
    }

    private static void Append(StringBuilder text, ProcessCut cut, string? device, string one, string other, string both)
    {
        Mark(cut.Group, cut.Group, one);
        if (cut.From is { } from)
        {
            Mark(from, from, other);
        }
        else
        {
            if (cut.Group > TrafficGroup.First) Mark(TrafficGroup.First, cut.Group - 1, other);
            Mark(cut.Group + 1, device is null ? TrafficGroup.LastOfMachine : TrafficGroup.Last, other);
            text.Append(device is null
                ? $"-A {Sent} ! -o lo -m connmark --mark {one}/{one} -j CONNMARK --or-mark {other}\n"
                : $"-A {Received} -i {device} -j CONNMARK --or-mark {other}\n");
        }

        foreach (var chain in (ReadOnlySpan<string>)[Sent, Received])
            text.Append($"-A {chain} -m connmark --mark {both}/{both} -j DROP\n");

        void Mark(int first, int last, string bit) => text.Append(CultureInfo.InvariantCulture,
            $"-A {Sent} -m owner --gid-owner {first}-{last} --suppl-groups -j CONNMARK --or-mark {bit}\n");
    }
}
