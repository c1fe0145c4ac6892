using System.Net;
using System.Net.Sockets;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;
using MiniKube.Addons.Dns.Forwarding;
using MiniKube.Addons.Dns.Wire;

namespace MiniKube.Dns.Tests;

public sealed class ForwarderTests : IDisposable
{
    private const string Name = "www.example.com";
    private static readonly IPEndPoint First = new(IPAddress.Parse("192.0.2.1"), 53);
    private static readonly IPEndPoint Second = new(IPAddress.Parse("192.0.2.2"), 53);

    private readonly FakeTimeProvider _time = new();
    private readonly FakeNameServers _network = new();
    private readonly Forwarder _forwarder;

    public ForwarderTests() => _forwarder = new Forwarder([First, Second], _network, _time, NullLogger.Instance);

    public void Dispose() => _forwarder.Dispose();

    [Fact]
    public async Task Response_is_kept_for_as_long_as_it_is_valid()
    {
        _network.Respond = (_, query) => FakeNameServers.Address(query, ttl: 20);
        Assert.Equal(20u, Ttl(await AskAsync()));
        _time.Advance(TimeSpan.FromSeconds(15));
        Assert.Equal(5u, Ttl(await AskAsync()));
        Assert.Single(_network.Asked);
        _time.Advance(TimeSpan.FromSeconds(5));
        Assert.Equal(20u, Ttl(await AskAsync()));
        Assert.Equal(2, _network.Asked.Count);
    }

    [Fact]
    public async Task Response_repeats_the_name_as_the_client_wrote_it()
    {
        _network.Respond = (_, query) => FakeNameServers.Address(query, ttl: 20);
        await AskAsync();
        var query = Query.TryRead(Packets.Query("WWW.Example.COM", RecordType.A), out _)!;
        Assert.True(ResponseReader.IsAnswerTo(await _forwarder.AskAsync(query, default), Packets.Id, query.Question.Span));
        Assert.Single(_network.Asked);
    }

    [Fact]
    public async Task Clients_with_the_same_question_share_a_query()
    {
        var gate = new TaskCompletionSource();
        _network.Wait = gate.Task;
        _network.Respond = (_, query) => FakeNameServers.Address(query, ttl: 20);
        var clients = Enumerable.Range(0, 5).Select(_ => AskAsync()).ToList();
        gate.SetResult();
        foreach (var response in await Task.WhenAll(clients)) Assert.Equal(ResponseCode.NoError, ResponseReader.Code(response));
        Assert.Single(_network.Asked);
    }

    [Fact]
    public async Task Next_server_is_asked_when_one_fails()
    {
        _network.Respond = (server, query) =>
            server.Equals(First) ? throw new SocketException((int)SocketError.ConnectionRefused) : FakeNameServers.Address(query, ttl: 0);
        Assert.Equal(ResponseCode.NoError, ResponseReader.Code(await AskAsync()));
        Assert.Equal(ResponseCode.NoError, ResponseReader.Code(await AskAsync()));
        Assert.Equal([First, Second, Second], _network.Asked);
    }

    [Fact]
    public async Task Failure_of_all_servers_is_reported_and_not_kept()
    {
        _network.Respond = (_, query) => ResponseWriter.Empty(query, ResponseCode.ServFail);
        Assert.Equal(ResponseCode.ServFail, ResponseReader.Code(await AskAsync()));
        _network.Respond = (_, query) => FakeNameServers.Address(query, ttl: 20);
        Assert.Equal(ResponseCode.NoError, ResponseReader.Code(await AskAsync()));
    }

    [Fact]
    public async Task Server_that_leads_back_to_the_cluster_is_not_asked_again()
    {
        _network.Respond = (server, query) =>
            server.Equals(First) ? FakeNameServers.Text(query) : ResponseWriter.Empty(query, ResponseCode.NXDomain);
        await _forwarder.RefuseLoopsAsync(default);
        _network.Asked.Clear();
        await AskAsync();
        Assert.Equal([Second], _network.Asked);
    }

    [Theory]
    [InlineData("", false)]
    [InlineData(".cluster.local", true)]
    public async Task A_server_that_passes_only_the_names_of_the_cluster_back_is_no_loop(string passedBack, bool isUsed)
    {
        _network.Respond = (server, query) => server.Equals(First) && query.Name.EndsWith(passedBack, StringComparison.Ordinal)
            ? _forwarder.AskAsync(query, default).GetAwaiter().GetResult()
            : ResponseWriter.Empty(query, ResponseCode.NXDomain);

        await _forwarder.RefuseLoopsAsync(default);

        _network.Asked.Clear();
        await AskAsync();
        Assert.Equal([isUsed ? First : Second], _network.Asked);
    }

    [Fact]
    public async Task Loop_is_found_once_the_cluster_answers()
    {
        _network.Respond = (_, query) => ResponseWriter.Empty(query, ResponseCode.ServFail);
        var check = _forwarder.RefuseLoopsAsync(default);
        Assert.False(check.IsCompleted);
        _network.Respond = (server, query) =>
            server.Equals(First) ? FakeNameServers.Text(query) : ResponseWriter.Empty(query, ResponseCode.NXDomain);
        _time.Advance(TimeSpan.FromSeconds(10));
        await check;
        _network.Asked.Clear();
        await AskAsync();
        Assert.Equal([Second], _network.Asked);
    }

    [Fact]
    public void Name_servers_are_read_without_those_of_the_pod_itself() => Assert.Equal(["10.0.0.2:53", "[fd00::1]:53"],
        ResolverFile.NameServers("# comment\nnameserver 127.0.0.53\nnameserver 10.0.0.2\nsearch example.com\nnameserver\tfd00::1\noptions edns0\n")
            .Select(s => s.ToString()));

    [Fact]
    public async Task Large_responses_do_not_fill_the_memory()
    {
        _network.Respond = (_, query) => ResponseWriter.Write(query,
            new Answer(ResponseCode.NoError, [.. Enumerable.Repeat(DnsRecord.Text(query.Name, new string('x', 200)), 200)]), 30, ushort.MaxValue);
        var before = GC.GetTotalMemory(forceFullCollection: true);
        for (var i = 0; i < 2000; i++)
            await _forwarder.AskAsync(Query.TryRead(Packets.Query($"{i}.{new string('a', 60)}.example", RecordType.TXT), out _)!, default);
        Assert.InRange(GC.GetTotalMemory(forceFullCollection: true) - before, long.MinValue, 50_000_000); // 84 MB were received
    }

    private static uint Ttl(byte[] response) =>
        ResponseReader.Records(response, WireName.Encode(Name).Length + 4)!.Single().Ttl;

    private Task<byte[]> AskAsync() => _forwarder.AskAsync(Query.TryRead(Packets.Query(Name, RecordType.A), out _)!, default);

    private sealed class FakeNameServers : INameServerClient
    {
        public List<IPEndPoint> Asked { get; } = [];

        public Task Wait { get; set; } = Task.CompletedTask;

        public Func<IPEndPoint, Query, byte[]> Respond { get; set; } = (_, query) => ResponseWriter.Empty(query, ResponseCode.NXDomain);

        public static byte[] Address(Query query, uint ttl) => ResponseWriter.Write(query,
            new Answer(ResponseCode.NoError, [DnsRecord.Address(query.Name, IPAddress.Parse("192.0.2.80"))]), ttl, 512);

        public static byte[] Text(Query query) =>
            ResponseWriter.Write(query, new Answer(ResponseCode.NoError, [DnsRecord.Text(query.Name, "mk-dns")]), 30, 512);

        public async Task<byte[]> AskAsync(IPEndPoint server, Query query, CancellationToken cancellationToken)
        {
            Asked.Add(server);
            await Wait;
            return Respond(server, query);
        }
    }
}
