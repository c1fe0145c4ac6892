using MiniKube.Addons.Dns.Wire;

namespace MiniKube.Dns.Tests;

public sealed class MessageTests
{
    private const string Database = "db.shop.svc.cluster.local";

    [Fact]
    public void Query_is_read_and_answered()
    {
        var query = Query.TryRead(Packets.Query("KUBERNETES.default.svc.cluster.local", RecordType.A), out _)!;
        Assert.Equal("kubernetes.default.svc.cluster.local", query.Name);
        var response = ResponseWriter.Write(query, SmallCluster.Records.Find(query.Name, query.Type)!, 30, 512);
        Assert.True(ResponseReader.IsAnswerTo(response, Packets.Id, query.Question.Span));
        Assert.Equal(ResponseCode.NoError, ResponseReader.Code(response));
        var record = Assert.Single(ResponseReader.Records(response, query.Question.Length)!);
        var start = record.NameOffset;
        Assert.True(WireName.TryRead(response, ref start, out var name));
        Assert.Equal((query.Name, RecordType.A, 30u), (name, record.Type, record.Ttl));
        Assert.Equal((byte[])[10, 96, 0, 1], response[record.DataOffset..]);
    }

    [Fact]
    public void Extension_is_answered_with_the_extension()
    {
        var query = Query.TryRead(Packets.Query(Database, RecordType.A, udpLimit: 4096), out _)!;
        Assert.Equal(Query.LargestLimit, query.UdpLimit);
        var response = ResponseWriter.Write(query, SmallCluster.Records.Find(Database, RecordType.A)!, 30, query.UdpLimit);
        Assert.Equal([RecordType.A, RecordType.A, RecordType.A, RecordType.OPT],
            ResponseReader.Records(response, query.Question.Length)!.Select(r => r.Type));
    }

    [Fact]
    public void Records_rotate()
    {
        var query = Query.TryRead(Packets.Query(Database, RecordType.A), out _)!;
        var answer = SmallCluster.Records.Find(Database, RecordType.A)!;
        var first = Enumerable.Range(0, 3).Select(rotation => FirstAddress(ResponseWriter.Write(query, answer, 30, 512, rotation), query));
        Assert.Equal((byte[])[2, 3, 9], first.Order());
    }

    [Fact]
    public void A_truncated_answer_keeps_the_records_that_fit()
    {
        var query = Query.TryRead(Packets.Query(Database, RecordType.A), out _)!;
        var many = new Answer(ResponseCode.NoError,
            [.. Enumerable.Range(0, 100).Select(i => DnsRecord.Address(Database, new System.Net.IPAddress([10, 0, 0, (byte)i])))]);
        var response = ResponseWriter.Write(query, many, 30, 512);
        Assert.True(ResponseReader.IsTruncated(response));
        Assert.Equal(29, ResponseReader.Records(response, query.Question.Length)!.Count);
        Assert.Equal(100, ResponseReader.Records(ResponseWriter.Write(query, many, 30, 65535), query.Question.Length)!.Count);
    }

    [Fact]
    public void Pointers_that_lead_in_a_circle_are_refused()
    {
        byte[] packet = [.. new byte[12], 0xC0, 14, 0xC0, 12];
        var offset = 12;
        Assert.False(WireName.TryRead(packet, ref offset, out _));
    }

    [Fact]
    public void Question_with_a_pointer_is_refused()
    {
        byte[] packet = [0, 1, 1, 0, 0, 1, 0, 0, 0, 0, 0, 0, 0xC0, 6, 0, (byte)RecordType.A, 0, 1];
        Assert.Null(Query.TryRead(packet, out var refusal));
        Assert.Equal(ResponseCode.FormErr, refusal);
    }

    [Fact]
    public void Dots_inside_labels_survive()
    {
        const string name = @"my\.printer._ipp._tcp.local";
        var offset = 0;
        Assert.True(WireName.TryRead(WireName.Encode(name), ref offset, out var read));
        Assert.Equal(name, read);
    }

    [Fact]
    public void Malformed_packets_are_refused_without_a_failure()
    {
        var random = new Random(1);
        var valid = Packets.Query(Database, RecordType.A, udpLimit: 1232);
        for (var i = 0; i < 20_000; i++)
        {
            var packet = valid[..random.Next(valid.Length + 1)];
            for (var changes = random.Next(4); changes > 0 && packet.Length > 0; changes--)
                packet[random.Next(packet.Length)] = (byte)random.Next(256);
            if (Query.TryRead(packet, out _) is { } query)
                Assert.NotEmpty(ResponseWriter.Write(query, new Answer(ResponseCode.NXDomain, []), 30, 512));
            if (packet.Length >= 12) _ = ResponseReader.Records(packet, 0);
        }
    }

    private static byte FirstAddress(byte[] response, Query query) =>
        response[ResponseReader.Records(response, query.Question.Length)![0].DataOffset + 3];
}
