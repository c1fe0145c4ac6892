using System.Globalization;
using MiniKube.Raft.V1;

namespace MiniKube.ControlPlane.Store;

/// <summary>
/// The versions of the peer protocol that a member supports. Two members use the highest common one, so that a cluster can be upgraded one
/// member at a time.
/// </summary>
/// <param name="Lowest">At least 1.</param>
/// <param name="Highest">At least <paramref name="Lowest"/>.</param>
public sealed record ProtocolRange(int Lowest, int Highest)
{
    /// <summary>The versions that this release supports.</summary>
    public static ProtocolRange Release { get; } = new(2, 2);

    /// <summary>The range in a peer's message.</summary>
    public static ProtocolRange Of(uint lowest, uint highest) => new((int)lowest, (int)highest);

    public static ProtocolRange Of(PeerHello hello) => Of(hello.LowestProtocol, hello.HighestProtocol);

    /// <summary>Parses 2 or 2-3, and keeps the versions that this release supports. Null if the text is invalid, or none is left.</summary>
    public static ProtocolRange? Parse(string text)
    {
        var parts = text.Split('-');
        if (parts.Length > 2 || !int.TryParse(parts[0], NumberStyles.None, CultureInfo.InvariantCulture, out var lowest)) return null;
        if (!int.TryParse(parts[^1], NumberStyles.None, CultureInfo.InvariantCulture, out var highest)) return null;
        var supported = new ProtocolRange(Math.Max(lowest, Release.Lowest), Math.Min(highest, Release.Highest));
        return supported.Lowest <= supported.Highest ? supported : null;
    }

    /// <summary>The highest version that both support; null if there is none.</summary>
    public int? Common(ProtocolRange other) =>
        Math.Min(Highest, other.Highest) is var version && version >= Math.Max(Lowest, other.Lowest) ? version : null;

    /// <summary>Why this member cannot communicate with the named one; null if it can.</summary>
    public string? Refuse(string name, ProtocolRange other)
    {
        if (Common(other) is not null) return null;
        return $"{name} supports peer protocol {other}, this member {this}: {name} is too {(other.Highest < Lowest ? "old" : "new")}";
    }

    public override string ToString() => Lowest == Highest ? $"{Lowest}" : $"{Lowest}-{Highest}";
}
