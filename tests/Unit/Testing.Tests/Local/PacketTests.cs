using System.Net;
using MiniKube.Testing.Host.Sandbox;

namespace MiniKube.Testing.Tests.Local;

public sealed class PacketTests
{
    /// <summary>The first segment from 192.0.0.2:40000 to 10.96.0.5:80, with the sequence number 7.</summary>
    private const string Opening = "450000280000400040060000C00000020A600005" + "9C400050000000070000000050020000" + "00000000";

    private const string Question = "02444200";

    [Fact]
    public void A_refused_connection_gets_a_reset_with_valid_checksums() => Assert.Equal(
        "4500002800004000400670690A600005C0000002" + "00509C40000000000000000850140000" + "48D10000",
        Convert.ToHexString(Packet.Read(Convert.FromHexString(Opening))!.Refusal()));

    [Fact]
    public void A_reflected_segment_goes_back_to_its_source_with_other_ports()
    {
        var packet = Packet.Read(Packet.Read(Convert.FromHexString(Opening))!.Reflect(9, 1))!;

        Assert.Equal(("192.0.0.2", 9, 1, 7u, true),
            (packet.Destination.ToString(), packet.SourcePort, packet.DestinationPort, packet.Sequence, packet.IsOpening));
    }

    [Fact]
    public void A_truncated_packet_or_query_is_ignored()
    {
        var (packet, query) = (Convert.FromHexString(Opening), Query("0001"));

        Assert.All(Enumerable.Range(0, packet.Length), length => Assert.Null(Packet.Read(packet.AsSpan(0, length))));
        Assert.All(Enumerable.Range(0, query.Length), length => Assert.Null(NameQuery.Answer(query.AsSpan(0, length), _ => [])));
    }

    [Theory]
    [InlineData("0001", "db", "858000010001", "C00C000100010000000000040A600005")]
    [InlineData("001C", "db", "858000010000", "")]
    [InlineData("0001", "other", "858300010000", "")]
    public void A_query_gets_an_address_or_no_data_or_no_such_name(string type, string known, string flagsAndCounts, string record)
    {
        var reply = NameQuery.Answer(Query(type), name => name == known ? [IPAddress.Parse("10.96.0.5")] : []);

        Assert.Equal($"1234{flagsAndCounts}00000000{Question}{type}0001{record}", Convert.ToHexString(reply!));
    }

    private static byte[] Query(string type) => Convert.FromHexString($"123401000001000000000000{Question}{type}0001");
}
