using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using System.Text;
using MiniKube.Twins.Tests.Scheduler.Original;

namespace MiniKube.Twins.Tests.Proxy;

/// <summary>The node <c>n1</c> with one proxy and four pods. One more namespace plays the node <c>n2</c>, its pods and an outside client.
/// Every address answers on TCP and UDP with its own address and with the sender that it sees.</summary>
internal sealed class NodeLab : IAsyncDisposable
{
    public const string Node = "192.0.2.1", OtherNode = "192.0.2.2", Client = "192.0.2.9";
    private const int ConnectionsAtOnce = 300;

    private readonly Dictionary<string, NetworkNamespace> _namespaces = new(StringComparer.Ordinal);
    private readonly List<Socket> _listeners = [];
    private Process? _proxy;

    public static string[] LocalPods { get; } = ["10.244.1.2", "10.244.1.3", "10.244.1.4", "10.244.1.5"];

    public static string[] RemotePods { get; } = ["10.244.2.2", "10.244.2.3", "10.244.2.4"];

    public static int[] ServerPorts { get; } = [8080, 8081, 8083];

    public bool HasEnded => _proxy?.HasExited != false;

    /// <param name="hasPodNetwork">Whether the proxy sets up routes and masquerading itself, as ours does.</param>
    public async Task CreateAsync(ApiProcesses api, bool hasPodNetwork)
    {
        var (node, lan) = (await AddAsync(Node), await AddAsync([OtherNode, Client, .. RemotePods]));
        await node.RunAsync($"""
            ip link add eth0 up type veth peer name eth0 netns {lan.Name}; ip address add {Node}/24 dev eth0
            ip route add default via {OtherNode}; echo 1 >/proc/sys/net/ipv4/ip_forward
            """);
        await lan.RunAsync($"""
            ip link set eth0 up; ip address add {OtherNode}/24 dev eth0; ip route add default via {Node}
            for address in {Client} {string.Join(' ', RemotePods)}; do ip address add $address/32 dev eth0; done
            """);
        if (!hasPodNetwork)
            await node.RunAsync("iptables -t nat -A POSTROUTING -s 10.244.1.0/24 ! -d 10.244.0.0/16 -j MASQUERADE --random-fully");
        foreach (var address in LocalPods)
        {
            var (pod, link) = (await AddAsync(address), "veth" + address[^1]);
            await node.RunAsync($"""
                ip link add {link} up type veth peer name eth0 netns {pod.Name}
                ip address add 10.244.1.1/32 dev {link}; ip route add {address} dev {link}
                """);
            await pod.RunAsync($"""
                ip link set eth0 up; ip address add {address}/32 dev eth0
                ip route add default via 10.244.1.1 dev eth0 onlink
                """);
        }

        foreach (var (address, port) in _namespaces.Keys.SelectMany(_ => ServerPorts, (address, port) => (address, port)))
        {
            _ = AcceptAsync(Listen(address, isUdp: false, address, port), AnswerAsync);
            _ = ReceiveAsync(Listen(address, isUdp: true, address, port));
        }

        _ = AcceptAsync(Listen(Node, isUdp: false, "127.0.0.1", api.Client.Server.Port), client => RelayAsync(client, api.Client.Server));
    }

    /// <summary>Starts the proxy, or restarts it. Its view of the container runtime's records is empty.</summary>
    public async Task StartAsync(ApiProcesses api, string[] command)
    {
        await StopAsync();
        const string Script = "if [ -d /var/lib/cni ]; then mount -t tmpfs none /var/lib/cni; fi; exec \"$@\"";
        _proxy = api.Start("nsenter", $"{_namespaces[Node].Name}.log",
        [
            $"--net={_namespaces[Node].File}", "unshare", "--mount", "sh", "-ec", Script, "sh", .. command,
            $"--kubeconfig={api.Kubeconfig}", "--hostname-override=n1", "--cluster-cidr=10.244.0.0/16",
        ]);
    }

    /// <summary>Opens a connection for each route, and asks it once.</summary>
    public async Task<List<Connection>> ConnectAsync(IEnumerable<Route> routes)
    {
        List<Connection> connections =
            [.. routes.Select(r => new Connection(r, _namespaces[r.Source].Open(r.IsUdp, r.Source == Node ? "0.0.0.0" : r.Source)))];
        await AskAsync(connections);
        return connections;
    }

    public static Task AskAsync(IEnumerable<Connection> connections) => Parallel.ForEachAsync(connections,
        new ParallelOptions { MaxDegreeOfParallelism = ConnectionsAtOnce }, async (connection, _) => await connection.AskAsync());

    /// <summary>The different outcomes of new connections on each route, sorted.</summary>
    public async Task<Dictionary<Route, string>> ProbeAsync(IEnumerable<Route> routes, int times = 1)
    {
        var connections = await ConnectAsync(routes.SelectMany(route => Enumerable.Repeat(route, times)));
        connections.ForEach(connection => connection.Dispose());
        return connections.GroupBy(c => c.Route, c => c.Outcome)
            .ToDictionary(same => same.Key, same => string.Join(", ", same.Distinct().Order(StringComparer.Ordinal)));
    }

    public async ValueTask DisposeAsync()
    {
        await StopAsync();
        _listeners.ForEach(socket => socket.Dispose());
        foreach (var network in _namespaces.Values.Distinct()) await network.DisposeAsync();
    }

    private static byte[] AnswerOf(Socket server, EndPoint client) =>
        Encoding.ASCII.GetBytes($"{((IPEndPoint)server.LocalEndPoint!).Address} sees {client}");

    private static async Task AcceptAsync(Socket listener, Func<Socket, Task> serve)
    {
        listener.Listen();
        while (true) _ = serve(await listener.AcceptAsync());
    }

    private static async Task AnswerAsync(Socket accepted)
    {
        using var socket = accepted;
        while (await socket.ReceiveAsync(new byte[1]) > 0) await socket.SendAsync(AnswerOf(socket, socket.RemoteEndPoint!));
    }

    private static async Task ReceiveAsync(Socket socket)
    {
        socket.ReceiveBufferSize = 1 << 20;
        while (true)
        {
            var sender = (await socket.ReceiveFromAsync(new byte[1], socket.LocalEndPoint!)).RemoteEndPoint;
            await ((Task)socket.SendToAsync(AnswerOf(socket, sender), sender)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    /// <summary>The API server listens on the loopback address of this process.</summary>
    private static async Task RelayAsync(Socket accepted, Uri server)
    {
        await using var client = new NetworkStream(accepted, ownsSocket: true);
        using var api = new TcpClient { NoDelay = true };
        await api.ConnectAsync(server.Host, server.Port);
        await Task.WhenAny(client.CopyToAsync(api.GetStream()), api.GetStream().CopyToAsync(client));
    }

    private Socket Listen(string owner, bool isUdp, string address, int port)
    {
        _listeners.Add(_namespaces[owner].Open(isUdp, address, port));
        return _listeners[^1];
    }

    private async Task<NetworkNamespace> AddAsync(params string[] addresses)
    {
        var network = new NetworkNamespace();
        await network.CreateAsync();
        foreach (var address in addresses) _namespaces[address] = network;
        return network;
    }

    private async Task StopAsync()
    {
        if (_proxy is null) return;

        _proxy.Kill(entireProcessTree: true);
        await _proxy.WaitForExitAsync();
        _proxy.Dispose();
        _proxy = null;
    }
}
