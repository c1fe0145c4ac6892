using System.Net;
using System.Net.Sockets;
using Microsoft.Extensions.Logging.Abstractions;
using MiniKube.Addons.Dns.Protections;
using MiniKube.Addons.Dns.Records;
using MiniKube.Addons.Dns.Wire;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Api.Types.Discovery;
using EndpointPort = MiniKube.Machinery.Api.Types.Discovery.EndpointPort;

namespace MiniKube.Dns.Tests;

public sealed class HostileTenantTests
{
    [Fact]
    public void The_cost_of_a_Service_does_not_grow_with_its_ports_times_its_endpoints()
    {
        var service = new Service
        {
            Metadata = new ObjectMeta { Name = "s", Namespace = "n" },
            Spec = new ServiceSpec { ClusterIP = "None" },
        };
        var slice = new EndpointSlice
        {
            AddressType = "IPv4",
            Endpoints = [.. Enumerable.Range(1, 100).Select(n => new Endpoint { Addresses = [$"10.244.0.{n}"] })],
            Ports = [.. Enumerable.Range(1, 1000).Select(n => new EndpointPort { Name = $"p{n}", Port = n })],
        };

        slice = ClusterWatcher.Kept(slice);
        var before = GC.GetAllocatedBytesForCurrentThread();
        var records = SmallCluster.Of(service, slice);

        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, 1 << 20);
        Assert.Equal(100, records.Find("_p7._tcp.s.n.svc.cluster.local", RecordType.SRV)!.Count(r => r.Type == RecordType.SRV));
        var cluster = SmallCluster.Records.With("s.n", records);
        Assert.Equal(33, cluster.Find("_p1000._tcp.s.n.svc.cluster.local", RecordType.SRV, limit: 512)!.Records.Count);
        Assert.Null(records.Find("_p7._udp.s.n.svc.cluster.local") ?? records.Find("_sctp.s.n.svc.cluster.local"));
    }

    [Fact]
    public void Slices_share_their_ports()
    {
        var (first, second, other) = (Kept(80), Kept(80), Kept(81));

        Assert.Same(first, second);
        Assert.Same(first.Name, other.Name);

        static EndpointPort Kept(int number) =>
            ClusterWatcher.Kept(new EndpointSlice { Metadata = new(), Ports = [new() { Name = new('p', 63), Port = number }] }).Ports![0];
    }

    [Fact]
    public void Unready_endpoints_are_not_cached()
    {
        Endpoint[] endpoints =
            [new() { Addresses = ["10.0.0.1"], Conditions = new() { Ready = false } }, new() { Addresses = ["10.0.0.2"] }];
        var kept = ClusterWatcher.Kept(new EndpointSlice { Metadata = new(), Endpoints = endpoints });
        Assert.Equal(["10.0.0.2"], Assert.Single(kept.Endpoints!).Addresses);
    }

    [Fact]
    public void The_records_of_one_Service_use_at_most_an_eighth_of_the_memory()
    {
        var watcher = new ClusterWatcher("cluster.local", 8 * 2500, NullLogger.Instance);
        var slices = "cab".Select(name => new EndpointSlice { Metadata = new() { Name = $"{name}" } });
        Assert.Equal(["a", "b"], watcher.LimitSlices("n/s", [.. slices]).Select(s => s.Name));
    }

    [Fact]
    public void A_server_that_is_behind_drops_only_the_queries_of_those_who_take_its_time()
    {
        using var socket = new Socket(AddressFamily.InterNetwork, SocketType.Dgram, ProtocolType.Udp) { ReceiveBufferSize = 64 << 10 };
        socket.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        var clock = new StoppedClock();
        var clients = new BusiestClients(socket, clock);
        var (flood, other) = (IPAddress.Parse("10.244.0.1"), IPAddress.Parse("10.244.0.2"));
        void Queue(int queries)
        {
            for (var i = 0; i < queries; i++) socket.SendTo(new byte[50], socket.LocalEndPoint!);
        }

        for (var i = 0; i < 900; i++)
        {
            clients.Charge(flood, TimeSpan.FromMilliseconds(1));
            clients.Charge(other, TimeSpan.FromMicroseconds(10));
        }

        Queue(40);
        Assert.False(clients.ShouldDrop(flood));
        Queue(1000);
        Assert.True(clients.ShouldDrop(flood));
        Assert.False(clients.ShouldDrop(other));

        var expensive = IPAddress.Parse("10.244.0.3");
        clients.Charge(expensive, TimeSpan.FromMilliseconds(100));
        Assert.False(clients.ShouldDrop(expensive));
        clock.Timestamp += clock.TimestampFrequency;
        clients.Charge(expensive, TimeSpan.FromMilliseconds(100));
        Assert.True(clients.ShouldDrop(expensive));
    }

    private sealed class StoppedClock : TimeProvider
    {
        public long Timestamp { get; set; }

        public override long GetTimestamp() => Timestamp;
    }
}
